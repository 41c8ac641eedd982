package io.headgate.sql.session;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;

/** Arbitrary bytes as the value of a parameter. */
class ParameterFormatTest {
    private static final DataType[] TYPES = Types.all().stream()
            .filter(type -> type.isSupported() && type.definition().kind() == 'b')
            .filter(type -> !ParameterDecoder.needsCatalog(type))
            .toArray(DataType[]::new);

    private final SqlEngine engine = new SqlEngine(/* store= */ null, List::of);
    private final SqlSession session = engine.open(new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true));

    @AfterEach
    void close() {
        session.close();
        engine.close();
    }

    @HegelTest(testCases = 1_000)
    void aParameterIsRejectedOrSurvivesTheBinaryFormat(TestCase tc) {
        DataType type = tc.draw(sampledFrom(TYPES), "type");
        boolean isBinary = tc.draw(booleans(), "binary");
        ByteBuffer bytes = isBinary
                ? ByteBuffer.wrap(tc.draw(binary().maxSize(24), "bytes"))
                : StandardCharsets.UTF_8.encode(tc.draw(text().maxSize(24), "text"));
        Object value;
        try {
            value = decode(type, bytes, isBinary);
        } catch (SqlException rejected) {
            assertThat(rejected.state()).isNotEqualTo(SqlState.INTERNAL_ERROR);
            return;
        }
        ValueCodec<Object> codec = type.codec();
        Object received = decode(type, ByteBuffer.wrap(codec.send(value, session.values())), /* isBinary= */ true);
        assertThat(codec.format(received, session.values())).isEqualTo(codec.format(value, session.values()));
    }

    private Object decode(DataType type, ByteBuffer bytes, boolean isBinary) {
        return Objects.requireNonNull(
                ParameterDecoder.decode(List.of(type), List.of(bytes), _ -> isBinary, session.values())[0]);
    }
}
