package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/** Decodes the values of one column from rows. Immutable. */
public final class ColumnDecoder {
    private final int number;
    private final DataType type;
    private final StoredKind kind;
    private final int paddedLength;
    private final @Nullable Bytes encodedMissing;
    private final @Nullable Object missing;

    public ColumnDecoder(ColumnDefinition column) {
        number = column.number();
        type = column.type();
        kind = StoredKind.of(type);
        paddedLength = kind == StoredKind.BPCHAR ? column.modifier() - Integer.BYTES : 0;
        encodedMissing = column.missing();
        missing = encodedMissing == null ? null : decode(onlyValue(encodedMissing));
    }

    private static ByteSource onlyValue(Bytes row) {
        ByteSource in = new ByteSource().reset(row);
        RowCodec.begin(in);
        return in;
    }

    public @Nullable Object read(EncodedRow row) {
        ByteSource in = row.find(number);
        return in == null ? missing : decode(in);
    }

    /** Reads a value from which {@link IndexLayout} derives exactly the key that was stored for it. */
    public @Nullable Object readForKey(EncodedRow row) {
        if (kind != StoredKind.TIME && kind != StoredKind.TIMESTAMP) {
            return read(row);
        }
        ByteSource in = row.find(number);
        if (in == null) {
            return encodedMissing == null ? null : RowCodec.readExactTime(onlyValue(encodedMissing));
        }
        return RowCodec.readExactTime(in);
    }

    private @Nullable Object decode(ByteSource in) {
        Object value = RowCodec.read(in, kind, type);
        if (paddedLength > 0 && value instanceof String text) {
            return text + " ".repeat(Math.max(0, paddedLength - CodePoints.length(text)));
        }
        return value;
    }
}
