package io.headgate.etcd;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a minimal bbolt file with arbitrary contents; all of its buckets are in one page. Used for data that etcd
 * holds only in rare states or in versions that are not available here. Files written by bbolt itself are tested with
 * the bbolt reader.
 */
final class BoltPages {
    private static final int PAGE_BYTES = 4096;
    private static final int META = 4;
    private static final int LEAF = 2;

    private final Map<String, SortedMap<byte[], byte[]>> buckets = new TreeMap<>();

    BoltPages put(String bucket, String key, byte[] value) {
        return put(bucket, key.getBytes(StandardCharsets.US_ASCII), value);
    }

    BoltPages put(String bucket, byte[] key, byte[] value) {
        buckets.computeIfAbsent(bucket, _ -> new TreeMap<>(Arrays::compareUnsigned))
                .put(key, value);
        return this;
    }

    byte[] bytes() {
        var values = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        buckets.forEach((name, entries) -> {
            byte[] page = leaf(0, entries, /* kind= */ 0);
            // Root 0 and sequence 0 say that the bucket's page follows.
            values.put(
                    name.getBytes(StandardCharsets.US_ASCII),
                    ByteBuffer.allocate(16 + page.length).put(16, page).array());
        });
        byte[] root = leaf(2, values, /* kind= */ 1);
        int pages = Math.ceilDiv(root.length, PAGE_BYTES);
        ByteBuffer file = ByteBuffer.allocate((2 + pages) * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.put(2 * PAGE_BYTES, root).putInt(2 * PAGE_BYTES + 12, pages - 1);
        for (int page = 0; page < 2; page++) {
            meta(file.slice(page * PAGE_BYTES, PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN), page, 2 + pages);
        }
        return file.array();
    }

    private static void meta(ByteBuffer page, int number, int pages) {
        page.putLong(0, number).putShort(8, (short) META);
        page.putInt(16, 0xED0CDAED).putInt(20, 2).putInt(24, PAGE_BYTES);
        page.putLong(32, 2).putLong(48, -1).putLong(56, pages).putLong(64, number);
        long hash = 0xcbf29ce484222325L;
        for (int i = 16; i < 72; i++) {
            hash = (hash ^ (page.get(i) & 0xff)) * 0x100000001b3L;
        }
        page.putLong(72, hash);
    }

    private static byte[] leaf(long number, SortedMap<byte[], byte[]> entries, int kind) {
        int size = 16;
        for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
            size += 16 + entry.getKey().length + entry.getValue().length;
        }
        ByteBuffer page = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        page.putLong(0, number).putShort(8, (short) LEAF).putShort(10, (short) entries.size());
        int element = 16;
        int data = 16 + 16 * entries.size();
        for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
            byte[] key = entry.getKey();
            byte[] value = entry.getValue();
            page.putInt(element, kind).putInt(element + 4, data - element);
            page.putInt(element + 8, key.length).putInt(element + 12, value.length);
            page.put(data, key).put(data + key.length, value);
            element += 16;
            data += key.length + value.length;
        }
        return page.array();
    }
}
