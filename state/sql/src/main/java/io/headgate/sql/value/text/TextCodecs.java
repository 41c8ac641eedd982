package io.headgate.sql.value.text;

import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.ValueCodec;
import java.util.UUID;

/** The codecs of the character types, bytea, bit strings and uuid. */
public final class TextCodecs {
    public static final ValueCodec<String> TEXT = CharacterCodec.TEXT;
    public static final ValueCodec<String> VARCHAR = CharacterCodec.VARCHAR;
    public static final ValueCodec<String> BPCHAR = CharacterCodec.BPCHAR;
    public static final ValueCodec<String> NAME = CharacterCodec.NAME;
    public static final ValueCodec<String> VOID = CharacterCodec.VOID;
    public static final ValueCodec<String> OUTPUT_ONLY = CharacterCodec.OUTPUT_ONLY;
    public static final ValueCodec<String> BIT = BitStringCodec.FIXED;
    public static final ValueCodec<String> VARBIT = BitStringCodec.VARYING;

    /** The codec of {@code "char"}. A value is empty for the byte 0, and otherwise the byte as one character. */
    public static final ValueCodec<String> CHAR = new SingleByteCodec();

    public static final ValueCodec<byte[]> BYTEA = new ByteaCodec();
    public static final ValueCodec<UUID> UUID = new UuidCodec();

    /** The setting {@code bytea_output}. */
    public static final SessionSetting<ByteaFormat> BYTEA_OUTPUT = new SessionSetting<>(
            "bytea_output", ByteaFormat.HEX, (text, _) -> ByteaFormat.ofSetting(text), ByteaFormat::settingName);

    private TextCodecs() {}
}
