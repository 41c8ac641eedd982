package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/** The codecs of the date and time types. */
public final class DateTimeCodecs {
    public static final ValueCodec<Integer> DATE = new DateCodec();
    public static final ValueCodec<Long> TIME = new TimeCodec();
    public static final ValueCodec<ZonedTimeValue> TIMETZ = new ZonedTimeCodec();
    public static final ValueCodec<Long> TIMESTAMP = new TimestampCodec(/* hasZone= */ false);
    public static final ValueCodec<Long> TIMESTAMPTZ = new TimestampCodec(/* hasZone= */ true);
    public static final ValueCodec<IntervalValue> INTERVAL = new IntervalCodec();

    private DateTimeCodecs() {}

    /** Validates the digits of fractional seconds in a type's name. More than the maximum mean the maximum. */
    static int precision(List<Integer> numbers) {
        if (numbers.size() != 1) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid type modifier");
        }
        if (numbers.getFirst() < 0) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "precision " + numbers.getFirst() + " must not be negative");
        }
        return Math.min(numbers.getFirst(), Timestamps.MAX_PRECISION);
    }

    /** A type whose modifier is the precision, which its name has after the first word. */
    private interface PrecisionCodec<T extends Comparable<T>> extends ValueCodec<T> {
        @Override
        default int compare(T left, T right) {
            return left.compareTo(right);
        }

        @Override
        default OptionalInt encodeModifier(List<Integer> numbers) {
            return OptionalInt.of(precision(numbers));
        }

        @Override
        default String nameWithModifier(String sqlName, int modifier) {
            return sqlName.replaceFirst(" ", "(" + modifier + ") ");
        }
    }

    private static final class DateCodec implements ValueCodec<Integer> {
        @Override
        public Integer parse(String text, ValueContext context) {
            return DateTimeParser.date(new DateTimeInput("date", text), context);
        }

        @Override
        public String format(Integer value, ValueContext context) {
            return DateTimeText.date(value, context.setting(DateTimeSettings.DATE_STYLE));
        }

        @Override
        public Integer receive(ByteBuffer in, ValueContext context) {
            int date = in.getInt();
            return Dates.isFinite(date) ? Dates.checked(date) : date;
        }

        @Override
        public byte[] send(Integer value, ValueContext context) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
        }

        @Override
        public int compare(Integer left, Integer right) {
            return left.compareTo(right);
        }
    }

    private static final class TimeCodec implements PrecisionCodec<Long> {
        static long checked(long time) {
            if (time < 0 || time > Micros.DAY) {
                throw Timestamps.outOfRange("time");
            }
            return time;
        }

        @Override
        public Long parse(String text, ValueContext context) {
            return DateTimeParser.time(new DateTimeInput("time", text), context).micros();
        }

        @Override
        public String format(Long value, ValueContext context) {
            return DateTimeText.time(value);
        }

        @Override
        public Long receive(ByteBuffer in, ValueContext context) {
            return checked(in.getLong());
        }

        @Override
        public byte[] send(Long value, ValueContext context) {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public Long applyModifier(Long value, int modifier, boolean isExplicit) {
            return Timestamps.round(value, modifier);
        }
    }

    /** The binary format counts the offset westwards. */
    private static final class ZonedTimeCodec implements PrecisionCodec<ZonedTimeValue> {
        private static final int BYTES = Long.BYTES + Integer.BYTES;

        @Override
        public ZonedTimeValue parse(String text, ValueContext context) {
            return DateTimeParser.time(new DateTimeInput("time with time zone", text), context);
        }

        @Override
        public String format(ZonedTimeValue value, ValueContext context) {
            return DateTimeText.time(value.micros()) + DateTimeText.offset(value.offsetSeconds());
        }

        @Override
        public ZonedTimeValue receive(ByteBuffer in, ValueContext context) {
            long time = TimeCodec.checked(in.getLong());
            int west = in.getInt();
            if (Math.abs(west / 3_600) > FieldScanner.MAX_OFFSET_HOURS) {
                throw new SqlException(
                        SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE, "time zone displacement out of range");
            }
            return new ZonedTimeValue(time, -west);
        }

        @Override
        public byte[] send(ZonedTimeValue value, ValueContext context) {
            return ByteBuffer.allocate(BYTES)
                    .putLong(value.micros())
                    .putInt(-value.offsetSeconds())
                    .array();
        }

        @Override
        public ZonedTimeValue applyModifier(ZonedTimeValue value, int modifier, boolean isExplicit) {
            return new ZonedTimeValue(Timestamps.round(value.micros(), modifier), value.offsetSeconds());
        }
    }

    private record TimestampCodec(boolean hasZone) implements PrecisionCodec<Long> {
        @Override
        public Long parse(String text, ValueContext context) {
            return hasZone
                    ? DateTimeParser.instant(new DateTimeInput("timestamp with time zone", text), context)
                    : DateTimeParser.timestamp(new DateTimeInput("timestamp", text), context);
        }

        @Override
        public String format(Long value, ValueContext context) {
            SqlTimeZone zone = hasZone ? context.setting(DateTimeSettings.TIME_ZONE) : null;
            return DateTimeText.timestamp(value, zone, context.setting(DateTimeSettings.DATE_STYLE));
        }

        @Override
        public Long receive(ByteBuffer in, ValueContext context) {
            long timestamp = in.getLong();
            return Timestamps.isFinite(timestamp) ? Timestamps.checked(timestamp) : timestamp;
        }

        @Override
        public byte[] send(Long value, ValueContext context) {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public Long applyModifier(Long value, int modifier, boolean isExplicit) {
            return Timestamps.isFinite(value) ? Timestamps.round(value, modifier) : value;
        }
    }
}
