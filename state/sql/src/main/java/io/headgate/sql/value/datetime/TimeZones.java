package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.datetime.SqlTimeZone.Designation;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds time zones by name or abbreviation, ignoring case. */
public final class TimeZones {
    /** The length of the longest name or POSIX specification, as in PostgreSQL. */
    private static final int MAX_NAME_LENGTH = 255;

    /** The equivalents of the names that the IANA database has and {@code java.time} omits. */
    private static final Map<String, String> JAVA_IDS = Map.of(
            "EST", "-05:00",
            "MST", "-07:00",
            "HST", "-10:00",
            "ROC", "Asia/Taipei",
            "GMT+0", "Z",
            "GMT-0", "Z",
            "Factory", "Z");

    /** The zones by their name in upper case. */
    private static final SortedMap<String, Listing> REGIONS = readRegions();

    private static final SortedMap<String, SqlTimeZone> ABBREVIATIONS = readAbbreviations();

    /** A zone whose rules are loaded on demand, since all of them together take megabytes. */
    private record Listing(String name, RegionZone.@Nullable Past past, List<RegionZone.Usage> usages) {
        RegionZone load() {
            return new RegionZone(
                    name, ZoneId.of(JAVA_IDS.getOrDefault(name, name)).getRules(), past, usages);
        }
    }

    private TimeZones() {}

    /** Finds a zone by its IANA name or POSIX specification. */
    static Optional<SqlTimeZone> byName(String name) {
        if (name.length() > MAX_NAME_LENGTH) {
            return Optional.empty();
        }
        String key = upperCase(name);
        Listing listing = REGIONS.get(key);
        if (listing != null) {
            return Optional.of(listing.load());
        }
        if (isInstallationFile(key)) {
            throw SqlException.unsupported("time zone \"" + name + "\"");
        }
        return PosixZone.parse(key);
    }

    /** Returns whether PostgreSQL knows a name if the operating system's zone directory has a file for it. */
    private static boolean isInstallationFile(String key) {
        boolean isVariant = key.startsWith("POSIX/") || key.startsWith("RIGHT/");
        return isVariant
                ? REGIONS.containsKey(key.substring(key.indexOf('/') + 1))
                : key.equals("LOCALTIME") || key.equals("POSIXRULES");
    }

    static Optional<SqlTimeZone> byAbbreviation(String abbreviation) {
        return Optional.ofNullable(ABBREVIATIONS.get(upperCase(abbreviation)));
    }

    /** Returns the zone that {@code AT TIME ZONE} means: an abbreviation, or else a name. */
    public static SqlTimeZone resolve(String name) {
        return byAbbreviation(name).or(() -> byName(name)).orElseThrow(() -> unknown(name));
    }

    /** Like {@link #resolve}, but an abbreviation whose offset has changed stands for its region. */
    public static SqlTimeZone resolveRegion(String name) {
        SqlTimeZone zone = resolve(name);
        return zone instanceof AbbreviatedZone abbreviated ? abbreviated.region() : zone;
    }

    /** Like {@link #resolve}, but reads a signed number as an ISO 8601 offset, as the input of a timestamp does. */
    public static SqlTimeZone resolveOffsetOrName(String name) {
        if (!name.isEmpty() && FieldScanner.isDigit(name.charAt(0))) {
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "invalid input syntax for type numeric time zone: \"" + name + "\"")
                    .withHint("A numeric time zone must start with \"-\" or \"+\".");
        }
        try {
            return ofOffset(new FieldScanner(name, new DateTimeInput("time zone", name)).offsetSeconds());
        } catch (SqlException e) {
            if (e.state() == SqlState.INVALID_DATETIME_FORMAT) {
                return resolve(name);
            }
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "numeric time zone \"" + name + "\" out of range");
        }
    }

    /** Returns a zone with a fixed offset, named as in {@code <+05:30>-05:30}. */
    public static SqlTimeZone ofOffset(int offsetSeconds) {
        String iso = DateTimeText.offset(offsetSeconds);
        String name = "<" + iso + ">" + (offsetSeconds < 0 ? "+" : "-") + iso.substring(1);
        return PosixZone.fixed(name, new Designation(iso, offsetSeconds, /* isDaylight= */ false));
    }

    /** Returns the zones of {@code pg_timezone_names}. */
    public static Stream<SqlTimeZone> regions() {
        return REGIONS.values().stream().map(Listing::load);
    }

    /** Returns the zones of {@code pg_timezone_abbrevs}. */
    public static Stream<SqlTimeZone> abbreviations() {
        return ABBREVIATIONS.values().stream();
    }

    /** Changes only ASCII letters, as locale C does. */
    private static String upperCase(String name) {
        char[] chars = name.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = FieldScanner.isLetter(chars[i]) ? Character.toUpperCase(chars[i]) : chars[i];
        }
        return new String(chars);
    }

    static SqlException unknown(String name) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, "time zone \"" + name + "\" not recognized");
    }

    private static SortedMap<String, Listing> readRegions() {
        Set<String> available = ZoneId.getAvailableZoneIds();
        var pasts = new HashMap<String, RegionZone.Past>();
        for (String[] row : FactTable.rows(TimeZones.class, "zone-histories.tsv")) {
            RegionZone.Past past = RegionZone.Past.parse(row[1]);
            Stream.of(row[0].split(" ", -1)).forEach(name -> pasts.put(name, past));
        }
        var regions = new TreeMap<String, Listing>();
        for (String[] row : FactTable.rows(TimeZones.class, "zone-abbreviations.tsv")) {
            List<RegionZone.Usage> usages =
                    Stream.of(row[1].split(" ", -1)).map(TimeZones::usage).toList();
            for (String name : row[0].split(" ", -1)) {
                if (available.contains(name) || JAVA_IDS.containsKey(name)) {
                    regions.put(name.toUpperCase(Locale.ROOT), new Listing(name, pasts.get(name), usages));
                }
            }
        }
        for (String name : available) {
            if (!name.startsWith("SystemV/")) {
                regions.putIfAbsent(name.toUpperCase(Locale.ROOT), new Listing(name, null, List.of()));
            }
        }
        return Collections.unmodifiableSortedMap(regions);
    }

    private static RegionZone.Usage usage(String entry) {
        String[] parts = entry.split(",", -1);
        return new RegionZone.Usage(
                new Designation(parts[0], Integer.parseInt(parts[1]), parts[2].equals("D")),
                parts.length > 3 ? Long.parseLong(parts[3]) : Long.MIN_VALUE);
    }

    private static SortedMap<String, SqlTimeZone> readAbbreviations() {
        var zones = new TreeMap<String, SqlTimeZone>();
        for (String[] row : FactTable.rows(TimeZones.class, "input-abbreviations.tsv")) {
            String name = row[0];
            Listing region = REGIONS.get(row[1].toUpperCase(Locale.ROOT));
            zones.put(
                    name,
                    region != null
                            ? new AbbreviatedZone(name, region.load())
                            : PosixZone.fixed(
                                    name, new Designation(name, Integer.parseInt(row[1]), row[2].equals("t"))));
        }
        return Collections.unmodifiableSortedMap(zones);
    }
}
