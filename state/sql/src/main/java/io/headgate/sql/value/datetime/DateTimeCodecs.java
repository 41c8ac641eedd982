package io.headgate.sql.value.datetime;

import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;

/** The codecs of the date and time types. */
public final class DateTimeCodecs {
    public static final ValueCodec<?> DATE = new UnsupportedCodec("date");
    public static final ValueCodec<?> TIME = new UnsupportedCodec("time");
    public static final ValueCodec<?> TIMETZ = new UnsupportedCodec("timetz");
    public static final ValueCodec<?> TIMESTAMP = new UnsupportedCodec("timestamp");
    public static final ValueCodec<?> TIMESTAMPTZ = new UnsupportedCodec("timestamptz");
    public static final ValueCodec<?> INTERVAL = new UnsupportedCodec("interval");

    private DateTimeCodecs() {}
}
