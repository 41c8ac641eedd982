package io.headgate.pgwire;

import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes values in PostgreSQL's binary format. Timestamps count from the start of the year 2000. */
final class PgBinaryFormat {
    private static final LocalDate EPOCH = LocalDate.of(2000, 1, 1);
    private static final LocalDateTime EPOCH_TIME = EPOCH.atStartOfDay();
    private static final Instant EPOCH_INSTANT = EPOCH_TIME.toInstant(ZoneOffset.UTC);

    /** Digits of {@code numeric} come by four. */
    private static final int DIGITS = 4;

    private static final short NEGATIVE = 0x4000;

    /** The most that PostgreSQL has behind the point. */
    private static final int MAX_SCALE = 16_383;

    private PgBinaryFormat() {}

    // -----------------------------------------------------------------------------------------------------------------
    // Written.

    static byte[] format(SqlType type, Object value) {
        return switch (type) {
            case BOOLEAN -> new byte[] {(byte) ((Boolean) value ? 1 : 0)};
            case SMALLINT -> room(2).putShort((Short) value).array();
            case INTEGER -> room(4).putInt((Integer) value).array();
            case BIGINT -> room(8).putLong((Long) value).array();
            case OID -> room(4).putInt(((Long) value).intValue()).array();
            case REAL -> room(4).putFloat((Float) value).array();
            case DOUBLE -> room(8).putDouble((Double) value).array();
            case NUMERIC -> numeric((BigDecimal) value);
            case BYTEA -> (byte[]) value;
            case DATE ->
                room(4).putInt((int) ChronoUnit.DAYS.between(EPOCH, (LocalDate) value))
                        .array();
            case TIME ->
                room(8).putLong(((LocalTime) value).toNanoOfDay() / 1_000).array();
            case TIMESTAMP ->
                room(8).putLong(ChronoUnit.MICROS.between(EPOCH_TIME, (LocalDateTime) value))
                        .array();
            case TIMESTAMPTZ ->
                room(8).putLong(ChronoUnit.MICROS.between(EPOCH_INSTANT, ((OffsetDateTime) value).toInstant()))
                        .array();
            case UUID -> {
                UUID its = (UUID) value;
                yield room(16).putLong(its.getMostSignificantBits())
                        .putLong(its.getLeastSignificantBits())
                        .array();
            }
            case TEXT_ARRAY -> array((List<?>) value);
            case TEXT, VARCHAR, CHAR, NAME, JSON, UNKNOWN -> value.toString().getBytes(StandardCharsets.UTF_8);
        };
    }

    private static ByteBuffer room(int bytes) {
        return ByteBuffer.allocate(bytes);
    }

    /** How many groups of digits, the power of 10000 that the first one has, the sign, the scale, and the groups. */
    private static byte[] numeric(BigDecimal number) {
        int scale = Math.min(MAX_SCALE, Math.max(0, number.scale()));
        int filled = (scale + DIGITS - 1) / DIGITS * DIGITS;
        String digits = number.setScale(scale, RoundingMode.HALF_UP)
                .setScale(filled)
                .unscaledValue()
                .abs()
                .toString();
        digits = "0".repeat((DIGITS - digits.length() % DIGITS) % DIGITS) + digits;
        int first = 0;
        int last = digits.length();
        while (first < last && digits.startsWith("0000", first)) {
            first += DIGITS;
        }
        while (last > first && digits.startsWith("0000", last - DIGITS)) {
            last -= DIGITS;
        }
        int groups = (last - first) / DIGITS;
        int weight = groups == 0 ? 0 : (digits.length() - filled - first) / DIGITS - 1;
        var written = new byte[8 + 2 * groups];
        ByteBuffer bytes = ByteBuffer.wrap(written)
                .putShort((short) groups)
                .putShort((short) weight)
                .putShort(number.signum() < 0 ? NEGATIVE : 0)
                .putShort((short) scale);
        for (int i = first; i < last; i += DIGITS) {
            bytes.putShort((short) Integer.parseInt(digits, i, i + DIGITS, 10));
        }
        return written;
    }

    private static byte[] array(List<?> values) {
        List<byte @Nullable []> texts = new ArrayList<>();
        int length = 0;
        boolean hasNulls = false;
        for (Object value : values) {
            byte[] text = value == null ? null : value.toString().getBytes(StandardCharsets.UTF_8);
            texts.add(text);
            length += 4 + (text == null ? 0 : text.length);
            hasNulls |= text == null;
        }
        var written = new byte[(values.isEmpty() ? 12 : 20) + length];
        ByteBuffer bytes = ByteBuffer.wrap(written)
                .putInt(values.isEmpty() ? 0 : 1)
                .putInt(hasNulls ? 1 : 0)
                .putInt(SqlType.TEXT.oid());
        if (!values.isEmpty()) {
            bytes.putInt(values.size()).putInt(1);
        }
        for (byte[] text : texts) {
            if (text == null) {
                bytes.putInt(-1);
            } else {
                bytes.putInt(text.length).put(text);
            }
        }
        return written;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Read.

    /** @throws SqlRefused if it is none of this type */
    static Object parse(SqlType type, ByteBuffer bytes) {
        int length = bytes.remaining();
        try {
            Object value = read(type, bytes);
            if (!bytes.hasRemaining()) {
                return value;
            }
        } catch (BufferUnderflowException | DateTimeException | ArithmeticException _) {
            // Told below.
        }
        throw new SqlRefused(
                SqlState.INVALID_TEXT, "invalid binary value of " + length + " bytes for type " + type.postgresName());
    }

    private static Object read(SqlType type, ByteBuffer bytes) {
        return switch (type) {
            case BOOLEAN -> bytes.get() != 0;
            case SMALLINT -> bytes.getShort();
            case INTEGER -> bytes.getInt();
            case BIGINT -> bytes.getLong();
            case OID -> bytes.getInt() & 0xffff_ffffL;
            case REAL -> bytes.getFloat();
            case DOUBLE -> bytes.getDouble();
            case NUMERIC -> readNumeric(bytes);
            case BYTEA -> rest(bytes);
            case DATE -> EPOCH.plusDays(bytes.getInt());
            case TIME -> LocalTime.ofNanoOfDay(Math.multiplyExact(bytes.getLong(), 1_000L));
            case TIMESTAMP -> EPOCH_TIME.plus(bytes.getLong(), ChronoUnit.MICROS);
            case TIMESTAMPTZ ->
                EPOCH_INSTANT.plus(bytes.getLong(), ChronoUnit.MICROS).atOffset(ZoneOffset.UTC);
            case UUID -> new UUID(bytes.getLong(), bytes.getLong());
            case TEXT_ARRAY -> readArray(bytes);
            case JSON -> {
                String text = text(type, bytes);
                // As jsonb it begins with the version of its format.
                yield text.startsWith("\u0001") ? text.substring(1) : text;
            }
            case TEXT, VARCHAR, CHAR, NAME, UNKNOWN -> text(type, bytes);
        };
    }

    private static byte[] rest(ByteBuffer bytes) {
        var rest = new byte[bytes.remaining()];
        bytes.get(rest);
        return rest;
    }

    /** @throws SqlRefused if the bytes are not UTF-8 */
    static String text(SqlType type, ByteBuffer bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException _) {
            throw new SqlRefused(
                    SqlState.INVALID_ENCODING,
                    "invalid byte sequence for encoding \"UTF8\" in a parameter of type " + type.postgresName(),
                    0,
                    "To send binary data, cast the parameter: $1::bytea.");
        }
    }

    private static BigDecimal readNumeric(ByteBuffer bytes) {
        int groups = bytes.getShort();
        int weight = bytes.getShort();
        int sign = bytes.getShort();
        int scale = bytes.getShort();
        if (groups < 0 || scale < 0 || scale > MAX_SCALE || (sign != 0 && sign != NEGATIVE)) {
            throw new ArithmeticException("no finite number");
        }
        var digits = new StringBuilder("0");
        for (int i = 0; i < groups; i++) {
            String group = Short.toString(bytes.getShort());
            digits.append("0".repeat(Math.max(0, DIGITS - group.length()))).append(group);
        }
        if (digits.indexOf("-") >= 0) {
            throw new ArithmeticException("no digits");
        }
        var number = new BigDecimal(new BigInteger(digits.toString()), (groups - weight - 1) * DIGITS)
                .setScale(scale, RoundingMode.DOWN);
        return sign == NEGATIVE ? number.negate() : number;
    }

    /** An array of any type, as texts. */
    private static List<@Nullable String> readArray(ByteBuffer bytes) {
        int dimensions = bytes.getInt();
        bytes.getInt();
        SqlType type = PgTypeOids.of(bytes.getInt());
        if (dimensions == 0) {
            return List.of();
        }
        if (dimensions != 1 || type == null) {
            throw new ArithmeticException("an array of " + dimensions + " dimensions");
        }
        int length = bytes.getInt();
        bytes.getInt();
        List<@Nullable String> values = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            int size = bytes.getInt();
            if (size < 0) {
                values.add(null);
                continue;
            }
            if (size > bytes.remaining()) {
                throw new BufferUnderflowException();
            }
            ByteBuffer value = bytes.slice(bytes.position(), size);
            bytes.position(bytes.position() + size);
            values.add(PgTextFormat.format(type, parse(type, value), ZoneOffset.UTC));
        }
        return values;
    }
}
