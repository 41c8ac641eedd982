package io.headgate.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills one bucket of a {@link BoltWriter} in key order. Confined to that writer's thread.
 *
 * <p>The B+ tree is built from the leaves up. Each level has one open page in memory. A full page is appended to the
 * file, and its first key is added to the level above.
 */
public final class BoltBucketWriter {
    /** bbolt's limit. */
    private static final int MAX_KEY_BYTES = 32_768;

    /** Keeps the size of a page within an {@code int}. */
    private static final int MAX_VALUE_BYTES = 1 << 30;

    /** A page overflows instead of being written with more than one part in this many unused. */
    private static final int SLACK_DIVISOR = 8;

    private final BoltWriter file;
    private final int entryKind;
    private final Level leaves = new Level(BoltPage.LEAF);
    private byte[] lastKey = new byte[0];

    /** An entry of a leaf, with its value, or of a branch, with the number of its child page. */
    @SuppressWarnings("ArrayRecordComponent") // private, and never compared
    private record Element(byte[] key, byte[] value, long child) {
        int bytes() {
            return BoltPage.ELEMENT_BYTES + key.length + value.length;
        }
    }

    BoltBucketWriter(BoltWriter file, int entryKind) {
        this.file = file;
        this.entryKind = entryKind;
    }

    /**
     * Adds an entry. The caller must not modify the arrays afterwards.
     *
     * @param key 1 to 32,768 bytes, greater than the previous key in unsigned byte order
     * @param value at most 1 GiB
     * @throws IllegalArgumentException if the key or value is not; the bucket is unchanged
     */
    public void put(byte[] key, byte[] value) throws IOException {
        file.requireUnfinished();
        checkKey(key);
        if (Arrays.compareUnsigned(key, lastKey) <= 0) {
            throw new IllegalArgumentException("key: " + shown(key) + " (expected: after " + shown(lastKey) + ")");
        }
        if (value.length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "value: " + value.length + " bytes (expected: at most " + MAX_VALUE_BYTES + ")");
        }
        lastKey = key;
        leaves.add(new Element(key, value, /* child= */ 0));
    }

    static void checkKey(byte[] key) {
        if (key.length < 1 || key.length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("key: " + key.length + " bytes (expected: 1.." + MAX_KEY_BYTES + ")");
        }
    }

    static String shown(byte[] key) {
        return "0x" + HexFormat.of().formatHex(key, 0, Math.min(key.length, 50));
    }

    /** Writes the open pages and returns the number of the root. */
    long finish() throws IOException {
        Level level = leaves;
        while (level.parent != null) {
            level = level.writeChild(level.open.size());
        }
        return level.write(level.open.size());
    }

    private final class Level {
        private final int kind;
        private final List<Element> open = new ArrayList<>();
        private int bytes = BoltPage.HEAD_BYTES;

        /** Null until this level has written a page. */
        private @Nullable Level parent;

        Level(int kind) {
            this.kind = kind;
        }

        void add(Element element) throws IOException {
            int allocated = Math.ceilDiv(bytes, BoltWriter.PAGE_BYTES) * BoltWriter.PAGE_BYTES;
            int slack = allocated - bytes;
            if (element.bytes() > slack && slack <= allocated / SLACK_DIVISOR) {
                if (kind == BoltPage.LEAF) {
                    writeChild(open.size());
                } else if (open.size() > 2) {
                    // bbolt panics when it rebalances the only child of a branch. Keeping one element back gives the
                    // next branch two children even if this element is the last.
                    writeChild(open.size() - 1);
                }
            }
            open.add(element);
            bytes += element.bytes();
        }

        /** Writes the first elements as a child of the level above, and returns that level. */
        Level writeChild(int count) throws IOException {
            Level above = parent == null ? new Level(BoltPage.BRANCH) : parent;
            parent = above;
            byte[] firstKey = open.getFirst().key();
            above.add(new Element(firstKey, new byte[0], write(count)));
            return above;
        }

        /** Writes the first elements as a page, and returns its number. */
        long write(int count) throws IOException {
            List<Element> elements = open.subList(0, count);
            int elementBytes = elements.stream().mapToInt(Element::bytes).sum();
            ByteBuffer page = BoltWriter.newPage(kind, count, BoltPage.HEAD_BYTES + elementBytes);
            page.position(BoltPage.HEAD_BYTES);
            int data = BoltPage.HEAD_BYTES + count * BoltPage.ELEMENT_BYTES;
            for (Element element : elements) {
                byte[] key = element.key();
                byte[] value = element.value();
                int position = data - page.position();
                if (kind == BoltPage.LEAF) {
                    page.putInt(entryKind).putInt(position).putInt(key.length).putInt(value.length);
                } else {
                    page.putInt(position).putInt(key.length).putLong(element.child());
                }
                page.put(data, key).put(data + key.length, value);
                data += key.length + value.length;
            }
            elements.clear();
            bytes -= elementBytes;
            return file.append(page);
        }
    }
}
