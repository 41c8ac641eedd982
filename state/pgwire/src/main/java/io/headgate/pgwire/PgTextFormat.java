package io.headgate.pgwire;

import io.headgate.sql.ByteaText;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Formats and parses values in PostgreSQL's text format, with {@code DateStyle} ISO and {@code bytea_output} hex. */
final class PgTextFormat {
    /** A text of ten characters could otherwise stand for a number that fills the memory. */
    private static final int MAX_DIGITS = 131_072;

    /** Exponents of {@code double precision} and of {@code real} from which on PostgreSQL writes them out. */
    private static final int DOUBLE_EXPONENT = 15;

    private static final int REAL_EXPONENT = 6;

    private static final HexFormat HEX = HexFormat.of();
    private static final String BYTEA_HEX = "\\x";

    private static final Pattern DATE = Pattern.compile("(\\d{4,6})-(\\d{1,2})-(\\d{1,2})( BC)?");
    private static final Pattern TIME = Pattern.compile("(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:\\.(\\d{1,9}))?)?");
    private static final Pattern OFFSET = Pattern.compile("([+-])(\\d{1,2}):?(\\d{2})?(?::?(\\d{2}))?");

    /** A date, a time and what the time's offset is, each as far as it is there. */
    private static final Pattern MOMENT = Pattern.compile(
            "(\\d{4,6}-\\d{1,2}-\\d{1,2})?(?:(?:^|[ T])(\\d{1,2}:[\\d:.]+))? ?([+-][\\d:]+|Z|UTC)?( BC)?");

    private PgTextFormat() {}

    // -----------------------------------------------------------------------------------------------------------------
    // Written.

    /** @param zone in which points in time are shown */
    static String format(SqlType type, Object value, ZoneId zone) {
        return switch (type) {
            case BOOLEAN -> (Boolean) value ? "t" : "f";
            case REAL -> real(value.toString(), REAL_EXPONENT);
            case DOUBLE -> real(value.toString(), DOUBLE_EXPONENT);
            case NUMERIC -> ((BigDecimal) value).toPlainString();
            case BYTEA -> BYTEA_HEX + HEX.formatHex((byte[]) value);
            case DATE -> date((LocalDate) value) + era((LocalDate) value);
            case TIME -> time((LocalTime) value);
            case TIMESTAMP -> {
                LocalDateTime its = (LocalDateTime) value;
                yield date(its.toLocalDate()) + " " + time(its.toLocalTime()) + era(its.toLocalDate());
            }
            case TIMESTAMPTZ -> {
                OffsetDateTime its =
                        ((OffsetDateTime) value).atZoneSameInstant(zone).toOffsetDateTime();
                yield date(its.toLocalDate()) + " " + time(its.toLocalTime()) + offset(its.getOffset())
                        + era(its.toLocalDate());
            }
            case TEXT_ARRAY -> array((List<?>) value);
            case SMALLINT, INTEGER, BIGINT, OID, TEXT, VARCHAR, CHAR, NAME, UUID, JSON, UNKNOWN -> value.toString();
        };
    }

    /** The shortest number that is read as the same, as Java finds it, in PostgreSQL's notation. */
    private static String real(String java, int firstExponent) {
        switch (java) {
            case "NaN", "Infinity", "-Infinity" -> {
                return java;
            }
            case "0.0" -> {
                return "0";
            }
            case "-0.0" -> {
                return "-0";
            }
            default -> {}
        }
        BigDecimal number = new BigDecimal(java).stripTrailingZeros();
        int exponent = number.precision() - number.scale() - 1;
        if (exponent >= -4 && exponent < firstExponent) {
            return number.toPlainString();
        }
        String digits = number.unscaledValue().abs().toString();
        return (number.signum() < 0 ? "-" : "")
                + digits.charAt(0)
                + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }

    private static String date(LocalDate date) {
        return padded(date.get(ChronoField.YEAR_OF_ERA), 4) + "-" + padded(date.getMonthValue(), 2) + "-"
                + padded(date.getDayOfMonth(), 2);
    }

    private static String era(LocalDate date) {
        return date.getYear() > 0 ? "" : " BC";
    }

    private static String time(LocalTime time) {
        String seconds =
                padded(time.getHour(), 2) + ":" + padded(time.getMinute(), 2) + ":" + padded(time.getSecond(), 2);
        int micros = time.getNano() / 1_000;
        if (micros == 0) {
            return seconds;
        }
        String fraction = padded(micros, 6);
        int end = fraction.length();
        while (fraction.charAt(end - 1) == '0') {
            end--;
        }
        return seconds + "." + fraction.substring(0, end);
    }

    private static String offset(ZoneOffset offset) {
        int seconds = Math.abs(offset.getTotalSeconds());
        return (offset.getTotalSeconds() < 0 ? "-" : "+")
                + padded(seconds / 3_600, 2)
                + (seconds % 3_600 == 0 ? "" : ":" + padded(seconds / 60 % 60, 2))
                + (seconds % 60 == 0 ? "" : ":" + padded(seconds % 60, 2));
    }

    private static String padded(int number, int digits) {
        String text = Integer.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }

    private static String array(List<?> values) {
        var text = new StringBuilder("{");
        for (Object value : values) {
            if (text.length() > 1) {
                text.append(',');
            }
            if (value == null) {
                text.append("NULL");
            } else if (isPlain(value.toString())) {
                text.append(value);
            } else {
                text.append('"')
                        .append(value.toString().replace("\\", "\\\\").replace("\"", "\\\""))
                        .append('"');
            }
        }
        return text.append('}').toString();
    }

    /** Whether an array may have it without quotes. */
    private static boolean isPlain(String text) {
        return !text.isEmpty()
                && !text.equalsIgnoreCase("null")
                && text.chars().noneMatch(each -> each <= ' ' || "{},\"\\".indexOf(each) >= 0);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Read.

    /**
     * Reads a value.
     *
     * @param zone of points in time that name none
     * @throws SqlRefused if it is none of this type
     */
    static Object parse(SqlType type, String text, ZoneId zone) {
        String trimmed = text.strip();
        try {
            return switch (type) {
                case BOOLEAN -> bool(trimmed);
                case SMALLINT -> Short.valueOf(trimmed);
                case INTEGER -> Integer.valueOf(trimmed);
                case BIGINT, OID -> Long.valueOf(trimmed);
                case REAL -> Float.valueOf(named(trimmed));
                case DOUBLE -> Double.valueOf(named(trimmed));
                case NUMERIC -> numeric(trimmed);
                case BYTEA -> ByteaText.parse(text);
                case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> moment(type, trimmed, zone);
                case UUID -> uuid(trimmed);
                case TEXT_ARRAY -> PgArrayParser.parse(trimmed);
                case TEXT, VARCHAR, CHAR, NAME, JSON, UNKNOWN -> text;
            };
        } catch (DateTimeException | IllegalArgumentException e) {
            boolean isNumber = type == SqlType.SMALLINT || type == SqlType.INTEGER || type == SqlType.BIGINT;
            if (isNumber && trimmed.matches("[+-]?\\d+")) {
                throw new SqlRefused(
                        SqlState.OUT_OF_RANGE,
                        "value \"" + shown(trimmed) + "\" is out of range for type " + type.postgresName());
            }
            throw wrong(type, text);
        }
    }

    static SqlRefused wrong(SqlType type, String text) {
        return new SqlRefused(
                SqlState.INVALID_TEXT,
                "invalid input syntax for type " + type.postgresName() + ": \"" + shown(text) + "\"");
    }

    private static String shown(String text) {
        int most = 100;
        return text.length() <= most ? text : text.substring(0, most) + "...";
    }

    private static Boolean bool(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> throw new IllegalArgumentException(text);
        };
    }

    /** With Java's words for what is no number; without its suffixes and hexadecimal digits. */
    private static String named(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "nan" -> "NaN";
            case "infinity", "+infinity", "inf", "+inf" -> "Infinity";
            case "-infinity", "-inf" -> "-Infinity";
            default -> {
                if (!text.matches("[-+0-9.eE]+")) {
                    throw new IllegalArgumentException(text);
                }
                yield text;
            }
        };
    }

    private static BigDecimal numeric(String text) {
        var number = new BigDecimal(text);
        if (number.scale() < 0) {
            if ((long) number.precision() - number.scale() > MAX_DIGITS) {
                throw new SqlRefused(SqlState.OUT_OF_RANGE, "value overflows numeric format");
            }
            return number.setScale(0);
        }
        if (number.scale() > MAX_DIGITS) {
            throw new SqlRefused(SqlState.OUT_OF_RANGE, "value overflows numeric format");
        }
        return number;
    }

    private static UUID uuid(String text) {
        String digits = text.replaceAll("[{}-]", "");
        if (!digits.matches("[0-9a-fA-F]{32}")) {
            throw new IllegalArgumentException(text);
        }
        return new UUID(Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16));
    }

    private static Object moment(SqlType type, String text, ZoneId zone) {
        Matcher parts = MOMENT.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            throw new IllegalArgumentException(text);
        }
        LocalDate date =
                parts.group(1) == null ? null : readDate(parts.group(1) + (parts.group(4) == null ? "" : " BC"));
        LocalTime time = parts.group(2) == null ? null : readTime(parts.group(2));
        if (type == SqlType.TIME && time != null) {
            return time;
        }
        if (date == null) {
            throw new IllegalArgumentException(text);
        }
        return switch (type) {
            case DATE -> date;
            case TIMESTAMP -> date.atTime(time == null ? LocalTime.MIDNIGHT : time);
            case TIMESTAMPTZ -> {
                LocalDateTime local = date.atTime(time == null ? LocalTime.MIDNIGHT : time);
                yield parts.group(3) == null
                        ? local.atZone(zone).toOffsetDateTime()
                        : local.atOffset(readOffset(parts.group(3)));
            }
            default -> throw new IllegalArgumentException(text);
        };
    }

    private static LocalDate readDate(String text) {
        Matcher parts = matched(DATE, text);
        int year = Integer.parseInt(parts.group(1));
        return LocalDate.of(
                parts.group(4) == null ? year : 1 - year,
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)));
    }

    private static LocalTime readTime(String text) {
        Matcher parts = matched(TIME, text);
        String fraction = parts.group(4) == null ? "" : parts.group(4);
        return LocalTime.of(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                number(parts.group(3)),
                Integer.parseInt(fraction + "0".repeat(9 - fraction.length())));
    }

    private static ZoneOffset readOffset(String text) {
        if (text.equals("Z") || text.equals("UTC")) {
            return ZoneOffset.UTC;
        }
        Matcher parts = matched(OFFSET, text);
        int seconds = Integer.parseInt(parts.group(2)) * 3_600 + number(parts.group(3)) * 60 + number(parts.group(4));
        return ZoneOffset.ofTotalSeconds(parts.group(1).equals("-") ? -seconds : seconds);
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static Matcher matched(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(text);
        }
        return matcher;
    }
}
