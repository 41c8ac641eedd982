package io.headgate.sql.storage;

import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.store.Bytes;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** The state of a sequence as PostgreSQL shows it: {@code last} has been returned, or else is returned next. */
record SequencePosition(long last, boolean isCalled) {
    static SequencePosition initial(SequenceDefinition sequence) {
        return new SequencePosition(sequence.first(), false);
    }

    /** Returns the position that a stored value stands for. */
    static SequencePosition decode(SequenceDefinition sequence, @Nullable Bytes stored) {
        if (stored == null) {
            return initial(sequence);
        }
        SequenceDefinition.Options options = sequence.options();
        var next = new BigInteger(stored.text());
        BigInteger min = BigInteger.valueOf(options.min());
        BigInteger max = BigInteger.valueOf(options.max());
        BigInteger last = next.subtract(BigInteger.valueOf(options.increment()));
        if (isWithin(next, min, max) && !isWithin(last, min, max)) {
            return new SequencePosition(next.longValue(), false);
        }
        return new SequencePosition(last.max(min).min(max).longValue(), true);
    }

    private static boolean isWithin(BigInteger value, BigInteger min, BigInteger max) {
        return value.compareTo(min) >= 0 && value.compareTo(max) <= 0;
    }

    /** Returns the stored value, which is the next one before any cycling, and may be beyond the bounds. */
    Bytes encode(SequenceDefinition sequence) {
        long step = isCalled ? sequence.options().increment() : 0;
        return Bytes.of(BigInteger.valueOf(last).add(BigInteger.valueOf(step)).toString());
    }

    /** Returns how many values follow {@code last} without cycling, as an unsigned number. */
    long remaining(SequenceDefinition.Options options) {
        long room = options.increment() > 0 ? options.max() - last : last - options.min();
        boolean isWithinBound = options.increment() > 0 ? last <= options.max() : last >= options.min();
        return isWithinBound ? Long.divideUnsigned(room, Math.abs(options.increment())) : 0;
    }

    /** Returns the position after {@code nextval}. */
    SequencePosition next(SequenceDefinition sequence) {
        SequenceDefinition.Options options = sequence.options();
        if (!isCalled || remaining(options) != 0) {
            return new SequencePosition(isCalled ? last + options.increment() : last, true);
        }
        boolean isAscending = options.increment() > 0;
        if (!options.isCycling()) {
            throw new SqlException(
                    SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED,
                    "nextval: reached " + (isAscending ? "maximum" : "minimum") + " value of sequence \""
                            + sequence.name() + "\" (" + (isAscending ? options.max() : options.min()) + ")");
        }
        return new SequencePosition(isAscending ? options.min() : options.max(), true);
    }
}
