package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.datetime.DateTimeDraft.Part;
import io.headgate.sql.value.datetime.DateTimeKeyword.Plain;
import io.headgate.sql.value.datetime.DateTimeToken.Shape;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Interprets the tokens of one date, time or timestamp, from left to right. Confined to one thread. */
final class DateTimeParser {
    // PostgreSQL's limits on the characters of the tokens.
    private static final int CAPACITY = 129;
    private static final int TIMESTAMP_CAPACITY = 153;

    private final DateTimeInput input;
    private final ValueContext context;
    private final boolean isTimeOfDay;
    private final List<DateTimeToken> tokens;
    private final DateTimeDraft draft;

    /** The meaning of the next number, if a prefix gave it one. */
    private @Nullable DateTimeKeyword prefix;

    /** The timestamp of {@code epoch} or an infinity, which overrides all other parts. */
    private @Nullable Long special;

    /** A zone that was given by name, or by an abbreviation whose offset depends on the date. */
    private @Nullable SqlTimeZone zone;

    private int offsetSeconds;
    private boolean hasDaylightSuffix;

    private DateTimeParser(DateTimeInput input, ValueContext context, boolean isTimeOfDay, int capacity) {
        this.input = input;
        this.context = context;
        this.isTimeOfDay = isTimeOfDay;
        tokens = DateTimeToken.split(input, capacity);
        draft = new DateTimeDraft(
                input, context.setting(DateTimeSettings.DATE_STYLE).order());
    }

    static int date(DateTimeInput input, ValueContext context) {
        var parser = new DateTimeParser(input, context, /* isTimeOfDay= */ false, CAPACITY);
        parser.read();
        return parser.special != null ? Dates.ofTimestamp(parser.special) : Dates.checked(parser.draft.days());
    }

    /** Parses a timestamp without time zone. A zone in the input is checked and ignored. */
    static long timestamp(DateTimeInput input, ValueContext context) {
        var parser = new DateTimeParser(input, context, /* isTimeOfDay= */ false, TIMESTAMP_CAPACITY);
        parser.read();
        return parser.special != null ? parser.special : Timestamps.checked(parser.local(parser.draft.days()));
    }

    static long instant(DateTimeInput input, ValueContext context) {
        var parser = new DateTimeParser(input, context, /* isTimeOfDay= */ false, TIMESTAMP_CAPACITY);
        parser.read();
        if (parser.special != null) {
            return parser.special;
        }
        long local = parser.local(parser.draft.days());
        return Timestamps.checked(local - parser.offsetOfLocal(local) * Micros.SECOND);
    }

    static ZonedTimeValue time(DateTimeInput input, ValueContext context) {
        var parser = new DateTimeParser(input, context, /* isTimeOfDay= */ true, CAPACITY);
        parser.read();
        DateTimeDraft draft = parser.draft;
        boolean dependsOnDate = parser.zone == null ? !draft.has(Part.ZONE) : !parser.zone.isFixed();
        boolean mayAssumeToday =
                !draft.hasAnyOfDate() && (parser.zone == null || parser.zone instanceof AbbreviatedZone);
        if (dependsOnDate && !draft.hasDate() && !mayAssumeToday) {
            throw input.malformed();
        }
        long days = draft.hasDate() ? Math.clamp(draft.days(), Dates.MIN, Timestamps.END_DATE) : Dates.today(context);
        return new ZonedTimeValue(draft.time(), parser.offsetOfLocal(parser.local(days)));
    }

    private long local(long days) {
        return Timestamps.local(days + draft.time() / Micros.DAY, draft.time() % Micros.DAY);
    }

    private int offsetOfLocal(long local) {
        if (zone != null) {
            return zone.offsetOfLocal(local);
        }
        return draft.has(Part.ZONE)
                ? offsetSeconds
                : context.setting(DateTimeSettings.TIME_ZONE).offsetOfLocal(local);
    }

    private void read() {
        for (int i = 0; i < tokens.size(); i++) {
            String text = tokens.get(i).text();
            switch (tokens.get(i).shape()) {
                case NUMBER -> number(text, i);
                case CLOCK -> clock(text);
                case COMPOUND -> compound(text, i);
                case SIGNED -> setOffset(scan(text).offsetSeconds());
                case WORD -> word(text, i);
            }
        }
        draft.finish();
        if (isTimeOfDay) {
            draft.checkTimeOfDay();
        }
        if (special == null) {
            require(isTimeOfDay ? draft.hasTime() : draft.hasDate());
            require(!hasDaylightSuffix || (zone == null && draft.has(Part.ZONE)));
        }
    }

    private void clock(String text) {
        if (!isTimeOfDay) {
            consumeTimePrefix();
        }
        FieldScanner.Clock clock = scan(text).clock(/* prefersMinutes= */ false);
        if (!isTimeOfDay) {
            // An impossible time is reported even if it is also a second one.
            var alone = new DateTimeDraft(input, DateStyle.Order.YMD);
            alone.setTime(clock);
            alone.checkTimeOfDay();
        }
        draft.setTime(clock);
    }

    private void compound(String text, int index) {
        boolean hasPrefix = prefix != null && !isTimeOfDay;
        if (hasPrefix && prefix instanceof DateTimeKeyword.Label(DateTimeUnit unit) && unit == DateTimeUnit.JULIAN) {
            FieldScanner scanner = scan(text);
            int julianDay = scanner.int4();
            setOffset(scanner.offsetSeconds());
            draft.setJulianDay(julianDay);
            draft.setTime(0);
            prefix = null;
        } else if (isTimeOfDay
                ? startsWithDate(index)
                : !hasPrefix && !(draft.has(Part.MONTH) && draft.has(Part.DAY))) {
            draft.addDelimitedDate(text);
        } else if (hasPrefix || FieldScanner.isDigit(text.charAt(0))) {
            compactTimeWithOffset(text);
        } else {
            setZone(TimeZones.byName(text).orElseThrow(() -> TimeZones.unknown(text)));
        }
    }

    /** Returns whether a token of a time of day is a date, which only serves to find the offset. */
    private boolean startsWithDate(int index) {
        return index == 0
                && tokens.size() >= 2
                && (tokens.getLast().shape() == Shape.COMPOUND || tokens.get(1).shape() == Shape.CLOCK);
    }

    /** Reads a token such as {@code 040506-08}. */
    private void compactTimeWithOffset(String text) {
        if (!isTimeOfDay) {
            consumeTimePrefix();
        }
        int sign = text.indexOf('-');
        require(sign >= 0 && !draft.hasTime());
        setOffset(scan(text.substring(sign)).offsetSeconds());
        if (isTimeOfDay) {
            draft.addCompactTime(text.substring(0, sign));
        } else {
            draft.addCompact(text.substring(0, sign));
        }
    }

    private void consumeTimePrefix() {
        require(prefix == null || prefix == Plain.TIME_FOLLOWS);
        prefix = null;
    }

    private void number(String text, int index) {
        int period = text.indexOf('.');
        if (prefix != null) {
            labelledNumber(text, prefix);
            prefix = null;
            special = null;
        } else if (isTimeOfDay) {
            if (period >= 0 && index == 0 && tokens.getLast().shape() == Shape.COMPOUND) {
                draft.addDelimitedDate(text);
            } else {
                draft.addCompactTime(text);
            }
        } else if (period >= 0 && !draft.hasAnyOfDate()) {
            draft.addDelimitedDate(text);
        } else if (period > 2 || (text.length() >= 6 && !(draft.hasAnyOfDate() && draft.hasAnyOfTime()))) {
            draft.addCompact(text);
        } else {
            draft.addNumber(text);
        }
    }

    private void labelledNumber(String text, DateTimeKeyword label) {
        FieldScanner scanner = scan(text);
        int value = scanner.int4();
        if (!(label instanceof DateTimeKeyword.Label(DateTimeUnit unit))) {
            draft.addCompactTime(text);
            return;
        }
        boolean hasFraction = !scanner.atEnd();
        require(!hasFraction || unit == DateTimeUnit.SECOND || unit == DateTimeUnit.JULIAN);
        switch (unit) {
            case YEAR -> draft.set(Part.YEAR, value);
            case MONTH -> draft.set(draft.has(Part.MONTH) && draft.has(Part.HOUR) ? Part.MINUTE : Part.MONTH, value);
            case DAY -> draft.set(Part.DAY, value);
            case HOUR -> draft.set(Part.HOUR, value);
            case MINUTE -> draft.set(Part.MINUTE, value);
            case SECOND -> {
                draft.set(Part.SECOND, value);
                draft.setFraction(scanner.fractionMicros());
            }
            case JULIAN -> {
                draft.setJulianDay(value);
                if (hasFraction) {
                    draft.setTime((long) (scanner.fraction() * Micros.DAY));
                }
            }
            default -> throw input.malformed();
        }
    }

    private void word(String text, int index) {
        Optional<SqlTimeZone> abbreviation = TimeZones.byAbbreviation(text);
        if (abbreviation.isPresent()) {
            abbreviation(abbreviation.get());
            return;
        }
        switch (DateTimeKeyword.of(text)) {
            case null -> setZone(TimeZones.byName(text).orElseThrow(input::malformed));
            case DateTimeKeyword.Label label -> prefix = label;
            case DateTimeKeyword.MonthName(int month) -> {
                require(!isTimeOfDay);
                draft.setMonthName(month);
            }
            case Plain plain -> keyword(plain, index);
        }
    }

    private void abbreviation(SqlTimeZone abbreviation) {
        if (!abbreviation.isFixed()) {
            draft.claim(Part.DAYLIGHT);
            setZone(abbreviation);
            return;
        }
        SqlTimeZone.Designation designation = abbreviation.designationAt(0);
        if (designation.isDaylight()) {
            draft.claim(Part.DAYLIGHT);
        }
        setOffset(designation.offsetSeconds());
    }

    private void keyword(Plain keyword, int index) {
        switch (keyword) {
            case NOW -> now();
            case YESTERDAY -> relativeDay(-1);
            case TODAY -> relativeDay(0);
            case TOMORROW -> relativeDay(1);
            case ALLBALLS -> {
                draft.setTime(0);
                setOffset(0);
                special = null;
            }
            case EPOCH -> setSpecial(Timestamps.UNIX_EPOCH);
            case INFINITY -> setSpecial(Timestamps.INFINITY);
            case NEGATIVE_INFINITY -> setSpecial(Timestamps.NEGATIVE_INFINITY);
            case AM, PM -> draft.setMeridiem(keyword == Plain.PM);
            case AD, BC -> draft.setEra(keyword == Plain.BC);
            case DST -> {
                draft.claim(Part.DAYLIGHT);
                hasDaylightSuffix = true;
                offsetSeconds += 3_600;
            }
            case TIME_FOLLOWS -> {
                require((isTimeOfDay || draft.hasDate()) && index + 1 < tokens.size());
                Shape next = tokens.get(index + 1).shape();
                require(next != Shape.WORD && next != Shape.SIGNED);
                prefix = keyword;
            }
            case WEEKDAY -> {
                require(!isTimeOfDay);
                draft.claim(Part.WEEKDAY);
            }
            case NOISE -> {}
        }
    }

    private void now() {
        int offset = context.setting(DateTimeSettings.TIME_ZONE).offsetAt(context.transactionMicros());
        long local = context.transactionMicros() + offset * Micros.SECOND;
        draft.setTime(Math.floorMod(local, Micros.DAY));
        if (!isTimeOfDay) {
            draft.setDate(Dates.ofTimestamp(local));
            setOffset(offset);
        }
        special = null;
    }

    private void relativeDay(int days) {
        require(!isTimeOfDay);
        draft.setDate((long) Dates.today(context) + days);
        special = null;
    }

    private void setSpecial(long timestamp) {
        require(!isTimeOfDay);
        draft.claim(Part.SPECIAL_VALUE);
        special = timestamp;
    }

    private void setOffset(int seconds) {
        draft.claim(Part.ZONE);
        offsetSeconds = seconds;
    }

    private void setZone(SqlTimeZone named) {
        draft.claim(Part.ZONE);
        zone = named;
    }

    private FieldScanner scan(String text) {
        return new FieldScanner(text, input);
    }

    private void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw input.malformed();
        }
    }
}
