package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import io.headgate.autoscale.trace.TraceTimeParser.Form;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses the times of one pass over a JSON trace. Without a format, the pass reads numbers as Unix time where it can,
 * and collects the evidence for {@link #formatOfNextPass}. Confined to its owner.
 */
final class JsonTimes {
    private static final long NONE = TraceTimeParser.NONE;

    /** The APIs count seconds. A greater number has a smaller unit. */
    private static final double MOST_SECONDS = 5e9;

    private final @Nullable TimeFormat format;
    private final TraceTimeParser parser;
    private final @Nullable LocalTimeResolver resolver;
    private final TimeFormatDetector detector = new TimeFormatDetector();
    private @Nullable TracePlace firstNumber;
    private boolean hasGuessedDate;
    private boolean hasLocalTimes;

    JsonTimes(@Nullable TimeFormat format, @Nullable ZoneId zone) {
        this.format = format;
        parser = new TraceTimeParser(TraceHints.DateOrder.YMD, format);
        resolver = zone == null ? null : new LocalTimeResolver(zone);
    }

    /** Returns milliseconds since 1970. */
    long parse(String text, boolean isString, Supplier<TracePlace> place) throws TraceException {
        long millis = isString ? ofString(text, place) : ofNumber(text, place);
        if (millis < 0 || millis >= MOST_SECONDS * 1_000) {
            String expected = format == null ? "seconds since 1970, or 2014-02-14T14:30:00Z" : format.expected();
            throw place.get().error(TraceExcerpts.clipped(text) + " (expected: " + expected + ")");
        }
        return millis;
    }

    private long ofString(String text, Supplier<TracePlace> place) {
        if (text.length() >= 8 && text.chars().limit(8).allMatch(Character::isDigit)) {
            long millis = parser.parse(text);
            return parser.form() == Form.DATE_AND_TIME && !parser.needsFormat()
                    ? inZone(millis)
                    : ofNumber(text, place);
        }
        try {
            return OffsetDateTime.parse(text).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException _) {
            return NONE;
        }
    }

    private long ofNumber(String text, Supplier<TracePlace> place) {
        long millis = parser.parse(text);
        if (format == TimeFormat.COMPACT) {
            return parser.needsFormat() ? inZone(millis) : NONE;
        }
        if (format == null && parser.needsFormat()) {
            firstNumber = firstNumber == null ? place.get() : firstNumber;
            if (detector.wantsMore()) {
                detector.add(parser.readings());
            }
        }
        try {
            double seconds = Double.parseDouble(text);
            if (seconds < MOST_SECONDS) {
                return Math.round(1e3 * seconds);
            }
        } catch (NumberFormatException _) {
            return NONE;
        }
        hasGuessedDate |= !parser.hasZone();
        return millis;
    }

    private long inZone(long millis) {
        if (millis == NONE || parser.hasZone()) {
            return millis;
        }
        hasLocalTimes = true;
        return resolver == null ? millis : resolver.resolve(millis);
    }

    /** Returns the format with which the file must be read again; null if this pass has read it correctly. */
    @Nullable
    TimeFormat formatOfNextPass() throws TraceException {
        if (firstNumber == null) {
            return null;
        }
        TimeFormat found = detector.decide(firstNumber);
        return found == TimeFormat.COMPACT || hasGuessedDate ? found : null;
    }

    boolean hasLocalTimes() {
        return hasLocalTimes;
    }
}
