package io.headgate.sql.value.text;

import java.util.UUID;
import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;

/** The codecs of the character types, bytea and uuid. */
public final class TextCodecs {
    public static final ValueCodec<?> TEXT = new UnsupportedCodec("text");
    public static final ValueCodec<?> VARCHAR = new UnsupportedCodec("varchar");
    public static final ValueCodec<?> BPCHAR = new UnsupportedCodec("bpchar");
    public static final ValueCodec<?> NAME = new UnsupportedCodec("name");
    public static final ValueCodec<?> CHAR = new UnsupportedCodec("char");
    public static final ValueCodec<?> BYTEA = new UnsupportedCodec("bytea");
    public static final ValueCodec<?> UUID = new UnsupportedCodec("uuid");

    private TextCodecs() {}
}
