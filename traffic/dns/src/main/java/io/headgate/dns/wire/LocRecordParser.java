package io.headgate.dns.wire;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the data of a LOC record (RFC 1876, sections 2 and 3), such as {@code 48 8 14.000 N 11 34 31.000 E 519m}.
 * Stateless.
 */
final class LocRecordParser {
    private static final String ANGLE = "(\\d{1,3})(?: ([0-5]?\\d)(?: ([0-5]?\\d(?:\\.\\d{0,3})?))?)?";
    private static final String METRES = "(?:\\d{1,8}(?:\\.\\d{0,2})?|\\.\\d{1,2})";
    private static final String PRECISION = "(?: (" + METRES + ")m?)?";

    private static final Pattern LOCATION = Pattern.compile(
            ANGLE + " ([NS]) " + ANGLE + " ([EW]) ([+-]?" + METRES + ")m?" + PRECISION.repeat(3),
            Pattern.CASE_INSENSITIVE);

    // The first groups of the pattern's parts.
    private static final int LATITUDE = 1;
    private static final int LONGITUDE = 5;
    private static final int ALTITUDE = 9;
    private static final int SIZE = 10;

    /** The encoding of the equator and of the prime meridian. */
    static final long ZERO_ANGLE = 1L << 31;

    /** Altitudes count from 100 km below the reference spheroid. */
    static final long ZERO_ALTITUDE_CENTIMETRES = 10_000_000;

    private static final long MAX_PRECISION_CENTIMETRES = 9_000_000_000L;

    private LocRecordParser() {}

    /**
     * Appends the 16 octets of a location.
     *
     * @param text the fields, separated by single spaces
     * @throws IllegalArgumentException if it is not a location
     */
    static void append(String text, WireBuffer out) {
        Matcher location = LOCATION.matcher(text);
        if (!location.matches()) {
            throw wrong(text, "latitude, longitude and altitude, such as 48 8 14.5 N 11 34 31 E 519m");
        }
        long altitude = scaled(location.group(ALTITUDE), 2, 0) + ZERO_ALTITUDE_CENTIMETRES;
        if (altitude < 0 || altitude > 0xFFFF_FFFFL) {
            throw wrong(text, "an altitude of -100000m..42849672.95m");
        }
        out.u8(0); // the version
        out.u8(precision(text, scaled(location.group(SIZE), 2, 100)));
        out.u8(precision(text, scaled(location.group(SIZE + 1), 2, 1_000_000)));
        out.u8(precision(text, scaled(location.group(SIZE + 2), 2, 1_000)));
        out.u32(angle(location, LATITUDE, 90));
        out.u32(angle(location, LONGITUDE, 180));
        out.u32(altitude);
    }

    /** Thousandths of a second of arc, counted from {@link #ZERO_ANGLE}. */
    private static long angle(Matcher location, int group, int maxDegrees) {
        long minutes = scaled(location.group(group), 0, 0) * 60 + scaled(location.group(group + 1), 0, 0);
        long thousandths = minutes * 60_000 + scaled(location.group(group + 2), 3, 0);
        if (thousandths > maxDegrees * 3_600_000L) {
            throw wrong(location.group(), "at most 90 degrees of latitude and 180 of longitude");
        }
        String direction = location.group(group + 3);
        boolean isPositive = direction.equalsIgnoreCase("N") || direction.equalsIgnoreCase("E");
        return ZERO_ANGLE + (isPositive ? thousandths : -thousandths);
    }

    /** The first digit and the power of ten, in four bits each. */
    private static int precision(String text, long centimetres) {
        if (centimetres > MAX_PRECISION_CENTIMETRES) {
            throw wrong(text, "a size and precisions of at most 90000000m");
        }
        String digits = Long.toString(centimetres);
        return (digits.charAt(0) - '0') << 4 | (digits.length() - 1);
    }

    private static long scaled(@Nullable String number, int decimals, long ifAbsent) {
        return number == null
                ? ifAbsent
                : new BigDecimal(number).movePointRight(decimals).longValueExact();
    }

    private static IllegalArgumentException wrong(String text, String expected) {
        return new IllegalArgumentException("location: " + text + " (expected: " + expected + ")");
    }
}
