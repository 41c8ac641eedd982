package io.headgate.sql.storage.format;

import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The fields of both catalog formats. Text is UTF-8 after a length of four bytes, a list begins with its length, and an
 * optional field begins with a byte that is 1 if it is present.
 */
final class CatalogFields {
    private CatalogFields() {}

    static void writeBytes(EncodingBuffer out, Bytes bytes) {
        out.int32(bytes.size());
        out.bytes(bytes.toArray());
    }

    static Bytes bytes(ByteSource in) {
        return Bytes.wrap(in.bytes(in.int32()));
    }

    static void writeText(EncodingBuffer out, String text) {
        writeBytes(out, Bytes.of(text));
    }

    static String text(ByteSource in) {
        return in.utf8(in.int32());
    }

    static <T> void writeList(EncodingBuffer out, Collection<T> values, Consumer<T> writer) {
        out.int32(values.size());
        values.forEach(writer);
    }

    static <T> List<T> list(ByteSource in, Supplier<T> reader) {
        var values = new ArrayList<T>();
        repeat(in, () -> values.add(reader.get()));
        return values;
    }

    /** Runs a reader for each item of a list. */
    static void repeat(ByteSource in, Runnable reader) {
        for (int left = in.int32(); left > 0; left--) {
            reader.run();
        }
    }

    static void writeTexts(EncodingBuffer out, List<String> texts) {
        writeList(out, texts, text -> writeText(out, text));
    }

    static List<String> texts(ByteSource in) {
        return list(in, () -> text(in));
    }

    static void writeOptionalText(EncodingBuffer out, @Nullable String text) {
        writeOptionalBytes(out, text == null ? null : Bytes.of(text));
    }

    static @Nullable String optionalText(ByteSource in) {
        return in.bool() ? text(in) : null;
    }

    static void writeOptionalBytes(EncodingBuffer out, @Nullable Bytes bytes) {
        out.bool(bytes != null);
        if (bytes != null) {
            writeBytes(out, bytes);
        }
    }

    static @Nullable Bytes optionalBytes(ByteSource in) {
        return in.bool() ? bytes(in) : null;
    }
}
