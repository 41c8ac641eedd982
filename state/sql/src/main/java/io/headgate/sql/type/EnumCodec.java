package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.Utf8Text;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The codec of an enum type. Both formats are the label. */
final class EnumCodec implements ValueCodec<EnumValue> {
    private final String typeName;
    private final Map<String, EnumValue> byLabel;

    EnumCodec(String typeName, List<EnumValue> labels) {
        this.typeName = typeName;
        byLabel = labels.stream().collect(Collectors.toUnmodifiableMap(EnumValue::label, value -> value));
    }

    @Override
    public EnumValue parse(String text, ValueContext context) {
        EnumValue value = byLabel.get(text);
        if (value == null) {
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "invalid input value for enum " + typeName + ": \"" + text + "\"");
        }
        return value.requireCommitted();
    }

    @Override
    public String format(EnumValue value, ValueContext context) {
        return value.label();
    }

    @Override
    public EnumValue receive(ByteBuffer in, ValueContext context) {
        return parse(Utf8Text.decode(in), context);
    }

    @Override
    public byte[] send(EnumValue value, ValueContext context) {
        return value.label().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int compare(EnumValue left, EnumValue right) {
        return left.id() == right.id() ? 0 : Float.compare(left.order(), right.order());
    }

    @Override
    public int hash(EnumValue value) {
        return value.id();
    }
}
