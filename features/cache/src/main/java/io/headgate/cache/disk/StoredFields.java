package io.headgate.cache.disk;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of variable length in the tier's files. A reader throws {@link BufferUnderflowException} for a length that
 * exceeds its input, before it allocates anything.
 */
final class StoredFields {
    private StoredFields() {}

    static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static void writeText(DataOutputStream out, String text) throws IOException {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    static void writeTexts(DataOutputStream out, Collection<String> texts) throws IOException {
        out.writeInt(texts.size());
        for (String text : texts) {
            writeText(out, text);
        }
    }

    static void writeOptionalText(DataOutputStream out, @Nullable String text) throws IOException {
        writeTexts(out, text == null ? List.of() : List.of(text));
    }

    static void writeIds(DataOutputStream out, Collection<Long> ids) throws IOException {
        out.writeInt(ids.size());
        for (long id : ids) {
            out.writeLong(id);
        }
    }

    static byte[] readBytes(ByteBuffer in) {
        var bytes = new byte[readCount(in, 1)];
        in.get(bytes);
        return bytes;
    }

    static String readText(ByteBuffer in) {
        return new String(readBytes(in), StandardCharsets.UTF_8);
    }

    static List<String> readTexts(ByteBuffer in) {
        List<String> texts = new ArrayList<>();
        for (int left = readCount(in, Integer.BYTES); left > 0; left--) {
            texts.add(readText(in));
        }
        return List.copyOf(texts);
    }

    static @Nullable String readOptionalText(ByteBuffer in) {
        List<String> texts = readTexts(in);
        return texts.isEmpty() ? null : texts.getFirst();
    }

    static List<Long> readIds(ByteBuffer in) {
        List<Long> ids = new ArrayList<>();
        for (int left = readCount(in, Long.BYTES); left > 0; left--) {
            ids.add(in.getLong());
        }
        return ids;
    }

    private static int readCount(ByteBuffer in, int minElementBytes) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / minElementBytes) {
            throw new BufferUnderflowException();
        }
        return count;
    }
}
