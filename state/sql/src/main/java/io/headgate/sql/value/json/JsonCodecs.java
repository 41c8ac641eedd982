package io.headgate.sql.value.json;

import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;

/** The codecs of the JSON types. */
public final class JsonCodecs {
    public static final ValueCodec<?> JSON = new UnsupportedCodec("json");
    public static final ValueCodec<?> JSONB = new UnsupportedCodec("jsonb");
    public static final ValueCodec<?> JSONPATH = new UnsupportedCodec("jsonpath");

    private JsonCodecs() {}
}
