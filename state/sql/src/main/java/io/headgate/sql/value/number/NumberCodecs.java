package io.headgate.sql.value.number;

import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;

/** The codecs of boolean, the numeric types and object identifiers. */
public final class NumberCodecs {
    public static final ValueCodec<?> BOOL = new UnsupportedCodec("bool");
    public static final ValueCodec<?> INT2 = new UnsupportedCodec("int2");
    public static final ValueCodec<?> INT4 = new UnsupportedCodec("int4");
    public static final ValueCodec<?> INT8 = new UnsupportedCodec("int8");
    public static final ValueCodec<?> FLOAT4 = new UnsupportedCodec("float4");
    public static final ValueCodec<?> FLOAT8 = new UnsupportedCodec("float8");
    public static final ValueCodec<?> NUMERIC = new UnsupportedCodec("numeric");
    public static final ValueCodec<?> OID = new UnsupportedCodec("oid");

    private NumberCodecs() {}
    /** Returns the codec of {@code regclass} or one of its relatives. */
    public static ValueCodec<?> objectId(ObjectNames.Kind kind) {
        return new UnsupportedCodec(kind.name());
    }
}
