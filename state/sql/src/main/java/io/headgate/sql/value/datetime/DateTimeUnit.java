package io.headgate.sql.value.datetime;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The units of interval input and {@code date_trunc}, and the fields of {@code extract}, with their spellings. */
public enum DateTimeUnit {
    MICROSECOND("us usec usecs usecond useconds microsecon"),
    MILLISECOND("ms msec msecs msecond mseconds millisecon"),
    SECOND("s sec secs second seconds"),
    MINUTE("m min mins minute minutes"),
    HOUR("h hr hrs hour hours"),
    DAY("d day days"),
    WEEK("w week weeks"),
    MONTH("mon mons month months"),
    QUARTER("qtr quarter"),
    YEAR("y yr yrs year years"),
    DECADE("dec decs decade decades"),
    CENTURY("c cent century centuries"),
    MILLENNIUM("mil mils millennium millennia"),
    TIMEZONE("timezone"),
    TIMEZONE_HOUR("timezone_h"),
    TIMEZONE_MINUTE("timezone_m"),
    DOW("dow"),
    ISODOW("isodow"),
    DOY("doy"),
    ISOYEAR("isoyear"),
    JULIAN("j jd julian"),
    EPOCH("epoch");

    /** PostgreSQL ignores the rest of a longer word. */
    private static final int SIGNIFICANT_LETTERS = 10;

    private static final Set<DateTimeUnit> ONLY_FIELDS = Collections.unmodifiableSet(EnumSet.range(DOW, EPOCH));
    private static final Map<String, DateTimeUnit> BY_SPELLING = Stream.of(values())
            .flatMap(unit -> Stream.of(unit.spellings.split(" ", -1)).map(spelling -> Map.entry(spelling, unit)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final String spellings;

    DateTimeUnit(String spellings) {
        this.spellings = spellings;
    }

    /** Finds a unit of interval input or {@code date_trunc}. */
    public static Optional<DateTimeUnit> unit(String word) {
        return bySpelling(word).filter(unit -> !ONLY_FIELDS.contains(unit));
    }

    /** Finds a field of {@code extract}. */
    public static Optional<DateTimeUnit> field(String word) {
        return word.equalsIgnoreCase("mm") ? Optional.of(MINUTE) : bySpelling(word);
    }

    private static Optional<DateTimeUnit> bySpelling(String word) {
        String key = word.substring(0, Math.min(word.length(), SIGNIFICANT_LETTERS));
        return Optional.ofNullable(BY_SPELLING.get(key.toLowerCase(Locale.ROOT)));
    }
}
