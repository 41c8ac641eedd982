package io.headgate.sql.catalog;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonbValue;
import java.nio.ByteBuffer;

/**
 * The type of the columns that catalog format 1 declared as {@code json} or {@code jsonb}, which it did not tell apart.
 * It is {@code json} with equality, and the binder converts it to {@code jsonb} where only that fits.
 */
public final class LegacyJson {
    public static final DataType TYPE = Types.JSON.withCodec(new ComparableJson());

    private LegacyJson() {}

    /** Returns whether a type is this one, which {@link DataType#isSame} cannot tell from {@code json}. */
    public static boolean is(DataType type) {
        return type.equals(TYPE);
    }

    /** The formats of {@code json} with the order of {@code jsonb}. */
    private static final class ComparableJson implements ValueCodec<Object> {
        private final ValueCodec<Object> json = Types.JSON.codec();

        @Override
        public Object parse(String text, ValueContext context) {
            return json.parse(text, context);
        }

        @Override
        public String format(Object value, ValueContext context) {
            return json.format(value, context);
        }

        @Override
        public Object receive(ByteBuffer in, ValueContext context) {
            return json.receive(in, context);
        }

        @Override
        public byte[] send(Object value, ValueContext context) {
            return json.send(value, context);
        }

        @Override
        public int compare(Object left, Object right) {
            return Types.JSONB.codec().compare(JsonbValue.parse((String) left), JsonbValue.parse((String) right));
        }

        @Override
        public int hash(Object value) {
            return Types.JSONB.codec().hash(JsonbValue.parse((String) value));
        }

        @Override
        public long heapBytes(Object value) {
            return json.heapBytes(value);
        }
    }
}
