package io.headgate.sql.storage.format;

import io.headgate.sql.type.DataType;
import io.headgate.store.Bytes;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads or skips the parts that {@link KeyEncoder} wrote. {@code flip} is -1 for a descending part, and else 0. */
final class KeyDecoder {
    private KeyDecoder() {}

    /** Returns whether a part determines its value. A numeric loses its scale, and a float the sign of zero. */
    static boolean isReadable(StoredKind kind) {
        return switch (kind) {
            case BOOL, INT2, INT4, INT8, TEXT, BYTEA, DATE, TIME, TIMESTAMP, UUID, ENUM -> true;
            case FLOAT4, FLOAT8, NUMERIC, BPCHAR, TIMETZ, INTERVAL, JSON, JSONB, ARRAY -> false;
        };
    }

    /** Reads a part of a {@linkplain #isReadable readable} kind. */
    static @Nullable Object read(ByteSource in, StoredKind kind, DataType type, int format, int flip) {
        if (octet(in, flip) != KeyEncoder.VALUE) {
            return null;
        }
        return switch (kind) {
            case BOOL -> octet(in, flip) != 0;
            case ENUM -> RowCodec.label(type, (int) integer(in, flip));
            case TEXT -> format > 1 ? unescaped(in, flip).text() : utf16Units(unescaped(in, flip));
            case BYTEA -> unescaped(in, flip).toArray();
            case DATE -> StoredTime.date(integer(in, flip));
            case TIME -> StoredTime.time(in.int64() ^ flip);
            case TIMESTAMP ->
                format > 1 ? integer(in, flip) : StoredTime.timestamp(integer(in, flip), in.int64() ^ flip);
            case UUID -> new UUID(in.int64() ^ flip, in.int64() ^ flip);
            default -> kind.integer(integer(in, flip));
        };
    }

    static void skip(ByteSource in, StoredKind kind, DataType type, int format, int flip) {
        if (octet(in, flip) == KeyEncoder.VALUE) {
            skipValue(in, kind, type, format, flip);
        }
    }

    private static void skipValue(ByteSource in, StoredKind kind, DataType type, int format, int flip) {
        switch (kind) {
            case BOOL -> in.skip(1);
            case INT2, INT4, INT8, ENUM, FLOAT4, FLOAT8, DATE, TIME -> in.skip(8);
            case TIMESTAMP -> in.skip(format > 1 ? 8 : 16);
            case INTERVAL, TIMETZ, UUID -> in.skip(16);
            case TEXT, BPCHAR, JSON, JSONB, BYTEA -> {
                do {
                    skipThroughZero(in, flip);
                } while (octet(in, flip) != 0);
            }
            case NUMERIC -> {
                int sign = octet(in, flip) - 0x80;
                if (Math.abs(sign) == 1) {
                    in.skip(Integer.BYTES);
                    skipThroughZero(in, sign < 0 ? ~flip : flip);
                }
            }
            case ARRAY -> {
                StoredKind element = StoredKind.of(type.element());
                for (int marker = octet(in, flip); marker != 0; marker = octet(in, flip)) {
                    if (marker == KeyEncoder.VALUE) {
                        skipValue(in, element, type.element(), format, flip);
                    }
                }
                in.skip(octet(in, flip) * 2 * Long.BYTES);
            }
        }
    }

    private static void skipThroughZero(ByteSource in, int flip) {
        int octet;
        do {
            octet = octet(in, flip);
        } while (octet != 0);
    }

    private static int octet(ByteSource in, int flip) {
        return (in.int8() ^ flip) & 0xff;
    }

    private static long integer(ByteSource in, int flip) {
        return in.int64() ^ flip ^ Long.MIN_VALUE;
    }

    private static Bytes unescaped(ByteSource in, int flip) {
        var out = new EncodingBuffer();
        for (int octet = octet(in, flip); octet != 0 || octet(in, flip) != 0; octet = octet(in, flip)) {
            out.int8(octet);
        }
        return out.toBytes();
    }

    private static String utf16Units(Bytes bytes) {
        var text = new StringBuilder(bytes.size());
        int i = 0;
        while (i < bytes.size()) {
            int unit = bytes.at(i++) & 0xff;
            if (unit >= 0xe0) {
                unit = (unit & 0x0f) << 12 | (bytes.at(i) & 0x3f) << 6 | (bytes.at(i + 1) & 0x3f);
                i += 2;
            } else if (unit >= 0x80) {
                unit = (unit & 0x1f) << 6 | (bytes.at(i++) & 0x3f);
            }
            text.append((char) unit);
        }
        return text.toString();
    }
}
