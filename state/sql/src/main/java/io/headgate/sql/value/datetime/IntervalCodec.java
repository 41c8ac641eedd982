package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/** The codec of {@code interval}. A modifier has the mask of the fields in its upper half, and the precision below. */
final class IntervalCodec implements ValueCodec<IntervalValue> {
    private static final int BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final int ANY_PRECISION = 0xFFFF;

    @Override
    public IntervalValue parse(String text, ValueContext context) {
        return IntervalParser.parse(text, IntervalFields.ALL, context.setting(DateTimeSettings.INTERVAL_STYLE));
    }

    @Override
    public IntervalValue parse(String text, int modifier, ValueContext context) {
        if (modifier == NO_MODIFIER) {
            return parse(text, context);
        }
        IntervalValue value =
                IntervalParser.parse(text, fields(modifier), context.setting(DateTimeSettings.INTERVAL_STYLE));
        return applyModifier(value, modifier, /* isExplicit= */ false);
    }

    @Override
    public String format(IntervalValue value, ValueContext context) {
        return IntervalFormatter.format(value, context.setting(DateTimeSettings.INTERVAL_STYLE));
    }

    @Override
    public IntervalValue receive(ByteBuffer in, ValueContext context) {
        long micros = in.getLong();
        int days = in.getInt();
        return new IntervalValue(in.getInt(), days, micros);
    }

    @Override
    public byte[] send(IntervalValue value, ValueContext context) {
        return ByteBuffer.allocate(BYTES)
                .putLong(value.micros())
                .putInt(value.days())
                .putInt(value.months())
                .array();
    }

    @Override
    public int compare(IntervalValue left, IntervalValue right) {
        return left.compareTo(right);
    }

    @Override
    public int hash(IntervalValue value) {
        return 31 * Long.hashCode(value.wholeDays()) + Long.hashCode(value.remainingMicros());
    }

    @Override
    public OptionalInt encodeModifier(List<Integer> numbers) {
        IntervalFields fields = IntervalFields.ofMask(numbers.isEmpty() ? 0 : numbers.getFirst());
        if (numbers.size() == 1) {
            return OptionalInt.of(fields == IntervalFields.ALL ? NO_MODIFIER : fields.mask << 16 | ANY_PRECISION);
        }
        return OptionalInt.of(fields.mask << 16 | DateTimeCodecs.precision(numbers.subList(1, numbers.size())));
    }

    @Override
    public String nameWithModifier(String sqlName, int modifier) {
        int precision = modifier & ANY_PRECISION;
        return sqlName + fields(modifier).suffix() + (precision == ANY_PRECISION ? "" : "(" + precision + ")");
    }

    @Override
    public IntervalValue applyModifier(IntervalValue value, int modifier, boolean isExplicit) {
        IntervalValue truncated = fields(modifier).truncate(value);
        long micros = Timestamps.round(truncated.micros(), modifier & ANY_PRECISION);
        if (Long.signum(micros) * Long.signum(truncated.micros()) < 0) {
            throw Intervals.wrapsAround();
        }
        return new IntervalValue(truncated.months(), truncated.days(), micros);
    }

    private static IntervalFields fields(int modifier) {
        return IntervalFields.ofMask(modifier >> 16);
    }
}
