package io.headgate.sql.function.datetime;

import java.util.Locale;
import java.util.stream.Stream;

/** The patterns of date and time templates, from the table in section 9.8 of PostgreSQL's manual. */
enum TemplatePattern {
    HOUR_12(Kind.NUMBER, 2, "HH HH12"),
    HOUR_24(Kind.NUMBER, 2, "HH24"),
    MINUTE(Kind.NUMBER, 2, "MI"),
    SECOND(Kind.NUMBER, 2, "SS"),
    MILLISECOND(Kind.NUMBER, 3, "MS"),
    MICROSECOND(Kind.NUMBER, 6, "US"),
    /** The digit in the spelling is the width. */
    FRACTION(Kind.NUMBER, 0, "FF1 FF2 FF3 FF4 FF5 FF6"),
    SECOND_OF_DAY(Kind.NUMBER, 0, "SSSS SSSSS"),
    MERIDIEM(Kind.WORD, 0, "AM PM A.M. P.M."),
    YEAR_WITH_COMMA(Kind.NUMBER, 0, "Y,YYY"),
    YEAR(Kind.NUMBER, 0, "YYYY YYY YY Y"),
    ISO_YEAR(Kind.NUMBER, 0, "IYYY IYY IY I"),
    ERA(Kind.WORD, 0, "AD BC A.D. B.C."),
    MONTH_NAME(Kind.WORD, 0, "MONTH Month"),
    SHORT_MONTH_NAME(Kind.WORD, 0, "MON Mon"),
    MONTH(Kind.NUMBER, 2, "MM"),
    ROMAN_MONTH(Kind.WORD, 0, "RM"),
    DAY_NAME(Kind.WORD, 0, "DAY Day"),
    SHORT_DAY_NAME(Kind.WORD, 0, "DY Dy"),
    DAY_OF_YEAR(Kind.NUMBER, 3, "DDD"),
    ISO_DAY_OF_YEAR(Kind.NUMBER, 3, "IDDD"),
    DAY_OF_MONTH(Kind.NUMBER, 2, "DD"),
    DAY_OF_WEEK(Kind.NUMBER, 1, "D"),
    ISO_DAY_OF_WEEK(Kind.NUMBER, 1, "ID"),
    WEEK_OF_MONTH(Kind.NUMBER, 1, "W"),
    WEEK_OF_YEAR(Kind.NUMBER, 2, "WW"),
    ISO_WEEK(Kind.NUMBER, 2, "IW"),
    CENTURY(Kind.NUMBER, 2, "CC"),
    JULIAN_DAY(Kind.NUMBER, 1, "J"),
    QUARTER(Kind.NUMBER, 1, "Q"),
    ZONE_ABBREVIATION(Kind.WORD, 0, "TZ"),
    ZONE_HOURS(Kind.WORD, 2, "TZH"),
    ZONE_MINUTES(Kind.NUMBER, 2, "TZM"),
    ZONE_OFFSET(Kind.WORD, 0, "OF"),
    FIXED_FORMAT(Kind.WORD, 0, "FX");

    /** Whether the text of a pattern starts with a digit. */
    enum Kind {
        NUMBER,
        WORD
    }

    /** The component of a timestamp that a pattern belongs to. */
    enum Part {
        DATE,
        TIME,
        ZONE,
        NONE
    }

    final Kind kind;

    /** The digits of a number, or 0 if its spelling decides. */
    final int width;

    private final String spellings;

    TemplatePattern(Kind kind, int width, String spellings) {
        this.kind = kind;
        this.width = width;
        this.spellings = spellings;
    }

    Part part() {
        return switch (this) {
            case HOUR_12, HOUR_24, MINUTE, SECOND, MILLISECOND, MICROSECOND, FRACTION, SECOND_OF_DAY, MERIDIEM ->
                Part.TIME;
            case ZONE_ABBREVIATION, ZONE_HOURS, ZONE_MINUTES, ZONE_OFFSET -> Part.ZONE;
            case FIXED_FORMAT -> Part.NONE;
            default -> Part.DATE;
        };
    }

    /** Returns the ways to write the pattern, which include each in lower case. */
    Stream<String> spellings() {
        return Stream.of((spellings + " " + spellings.toLowerCase(Locale.ROOT)).split(" ", -1))
                .distinct();
    }
}
