package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Storage in memory, which counts what is written to it. */
final class MemoryUsageStorage implements UsageStorage {
    final SortedMap<String, byte[]> values = new TreeMap<>();
    long writtenBytes;
    boolean failsDeletes;
    boolean failsReads;
    int largestValueBytes;

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        if (failsReads) {
            throw new IOException("the read failed");
        }
        return values.get(name);
    }

    @Override
    public SortedMap<String, byte[]> range(String from, String to) {
        return new TreeMap<>(values.subMap(from, to));
    }

    @Override
    public void put(String name, byte[] value) {
        values.put(name, value);
        writtenBytes += name.length() + value.length;
        largestValueBytes = Math.max(largestValueBytes, value.length);
    }

    @Override
    public boolean replace(String name, byte @Nullable [] expected, byte[] value, Map<String, byte[]> others) {
        if (!Arrays.equals(values.get(name), expected)) {
            return false;
        }
        others.forEach(this::put);
        put(name, value);
        return true;
    }

    @Override
    public void delete(String from, String to) {
        values.subMap(from, to).clear();
    }

    @Override
    public void deleteAll(List<String> names) throws IOException {
        if (failsDeletes && !names.isEmpty()) {
            throw new IOException("the deletion failed");
        }
        names.forEach(name -> values.remove(name));
    }

    List<String> inbox() {
        return values.keySet().stream().filter(name -> name.contains("/inbox/")).toList();
    }

    long storedBytes() {
        return values.values().stream().mapToLong(value -> value.length).sum();
    }
}
