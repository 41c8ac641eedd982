package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Decides for a whole column whether its numbers are Unix times or compact dates: {@code 2026011514} is 14:00 on 15
 * January 2026, and also a second in March 2034. The first rule that fits decides:
 *
 * <ol>
 *   <li>At most half of the numbers are valid dates: Unix time.
 *   <li>As Unix time, some would be invalid, or three or more would all lie within a minute: dates.
 *   <li>Some are invalid dates: Unix time if the step is constant. Otherwise dates, and the reader rejects those cells.
 *   <li>They do not have ten digits: dates. As Unix time they would be before 1977.
 *   <li>The step is more regular for dates, as it is across midnight, or there are more than 31: dates.
 * </ol>
 *
 * <p>Otherwise the column is ambiguous. Confined to its owner.
 */
final class TimeFormatDetector {
    private static final long NONE = TraceTimeParser.NONE;
    private static final int MOST_NUMBERS = 10_000;
    private static final int AMBIGUOUS_DIGITS = 10;
    private static final long MINUTE_MILLIS = 60_000;

    /** Unix times with a realistic step reach an invalid hour, day or month within this many. */
    private static final int LONGEST_COINCIDENCE = 31;

    /** As {@code yyMMddHHmm}, from 2021 on. As Unix time it would be after 2036. */
    private static final Pattern SHORT_YEAR =
            Pattern.compile("2[1-9](0[1-9]|1[0-2])(0[1-9]|[12][0-9]|3[01])([01][0-9]|2[0-3])[0-5][0-9]");

    /** Unix times leave that pattern within this many, even a second apart. */
    private static final int LONGEST_SHORT_YEAR_COINCIDENCE = 60;

    /** The different numbers, in ascending order. */
    private final TreeMap<Long, Readings> numbers = new TreeMap<>();

    /** The two meanings of a number, in milliseconds since 1970. Either may be {@link TraceTimeParser#NONE}. */
    record Readings(long number, long unixMillis, long compactMillis) {
        /** Returns whether it has the length and the century of a compact date, valid or not. */
        boolean resemblesDate() {
            String digits = Long.toString(number);
            return digits.matches("(19[7-9]|20[0-9])[0-9]{5}([0-9]{2}|[0-9]{4}|[0-9]{6}|[0-9]{9})?") || hasShortYear();
        }

        boolean hasShortYear() {
            return SHORT_YEAR.matcher(Long.toString(number)).matches();
        }
    }

    /** Returns whether further numbers can change the result. The first must resemble a date. */
    boolean wantsMore() {
        return numbers.size() < MOST_NUMBERS
                && (numbers.size() != 1 || numbers.firstEntry().getValue().resemblesDate());
    }

    void add(Readings readings) {
        // A fraction makes an invalid date of a number whose whole part has been seen as a valid one.
        numbers.merge(readings.number(), readings, (first, next) -> next.compactMillis() == NONE ? next : first);
    }

    /** @param first the place of the first number, for the error */
    TimeFormat decide(TracePlace first) throws TraceException {
        List<Readings> all = List.copyOf(numbers.values());
        if (all.size() > LONGEST_SHORT_YEAR_COINCIDENCE && all.stream().allMatch(Readings::hasShortYear)) {
            throw first.error(all.getFirst().number() + " looks like a date with a two-digit year. Write the year with"
                    + " four digits, or use --time-format unix.");
        }
        long dates = all.stream().filter(each -> each.compactMillis() != NONE).count();
        if (2 * dates <= all.size()) {
            return TimeFormat.UNIX;
        }
        Readings earliest = all.getFirst();
        if (all.stream().anyMatch(each -> each.unixMillis() == NONE)) {
            return TimeFormat.COMPACT;
        }
        int unixSteps = mostEqualSteps(all, Readings::unixMillis);
        if (all.size() >= 3 && all.getLast().unixMillis() - earliest.unixMillis() < MINUTE_MILLIS) {
            return TimeFormat.COMPACT;
        }
        if (dates < all.size()) {
            return unixSteps == all.size() - 1 ? TimeFormat.UNIX : TimeFormat.COMPACT;
        }
        if (Long.toString(earliest.number()).length() != AMBIGUOUS_DIGITS
                || all.size() > LONGEST_COINCIDENCE
                || mostEqualSteps(all, Readings::compactMillis) > unixSteps) {
            return TimeFormat.COMPACT;
        }
        throw first.error(earliest.number() + " may be "
                + LocalDateTime.ofInstant(Instant.ofEpochMilli(earliest.compactMillis()), ZoneOffset.UTC)
                + " or the Unix time " + Instant.ofEpochMilli(earliest.unixMillis())
                + ", and the other times do not decide it. Use --time-format compact or --time-format unix.");
    }

    private static int mostEqualSteps(List<Readings> all, ToLongFunction<Readings> millis) {
        Map<Long, Integer> counts = new HashMap<>();
        for (int i = 1; i < all.size(); i++) {
            counts.merge(millis.applyAsLong(all.get(i)) - millis.applyAsLong(all.get(i - 1)), 1, Integer::sum);
        }
        return counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    }
}
