package io.headgate.pages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;

/** An entry that can be compared. Each character stands for one byte, so strings sort as keys do. */
record ModelEntry(String key, String value, long stamp, boolean isCounted) {
    static ModelEntry of(TreeEntry entry) {
        return new ModelEntry(
                new String(entry.key(), ISO_8859_1),
                new String(entry.data(), entry.from(), entry.to() - entry.from(), ISO_8859_1),
                entry.stamp(),
                entry.isCounted());
    }

    static List<ModelEntry> all(EntryCursor cursor) {
        List<ModelEntry> entries = new ArrayList<>();
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            entries.add(of(entry));
        }
        return entries;
    }

    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    TreeEntry toTreeEntry() {
        return TreeEntry.of(bytes(key), bytes(value), stamp, isCounted);
    }

    @Override
    public String toString() {
        return "…%s (%d bytes) = %d bytes @%d%s"
                .formatted(
                        key.substring(Math.max(0, key.length() - 12)),
                        key.length(),
                        value.length(),
                        stamp,
                        isCounted ? " counted" : "");
    }
}
