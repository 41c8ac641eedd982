package io.headgate.bench.store;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.store.EtcdWireMessages.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A data set that is too large to keep a copy of. A value is a function of its key and of the number of the write, so
 * every byte of a response can be verified from a few integers per key. Values are random bytes and do not compress.
 * Confined to one thread.
 */
final class LargeDataset {
    /** The key's index and the write's number, in hexadecimal. */
    private static final int MIN_VALUE_BYTES = 16;
    /** Each client of the smallest data set still has keys of its own. */
    private static final int MAX_VALUE_BYTES = 16_384;

    /** The default limit of etcd is 128 operations per transaction. */
    private static final int MAX_BATCH_KEYS = 100;
    /** Upper bound of the protobuf framing of one put in a transaction. */
    private static final int PUT_FRAMING_BYTES = 16;

    private static final HexFormat HEX = HexFormat.of();
    private static final int FILLER_OFFSETS = 1 << 20;
    private static final String FILLER = filler();

    /** The order in which keys are first written. */
    enum Order {
        RANDOM,
        ASCENDING
    }

    /**
     * One transaction, which puts the keys at the positions {@code from..to-1} of the load order.
     *
     * @param number positive, and greater for each later write
     */
    record Write(int number, int from, int to) {}

    private final int valueBytes;
    private final int[] loadOrder;
    /** Per key, the last acknowledged write; 0 if the key does not exist. */
    private final int[] acknowledged;
    /** Per key, the last write that was sent. After a crash it may or may not have been applied. */
    private final int[] sent;

    private final NavigableMap<Long, Write> history = new TreeMap<>();
    private int writes;

    /** @param dataBytes the total size of keys and values */
    LargeDataset(long dataBytes, int valueBytes, Order order) {
        int size = Math.toIntExact(Math.ceilDiv(dataBytes, ExpectedKeys.KEY_BYTES + valueBytes));
        this.valueBytes = valueBytes;
        this.loadOrder = IntStream.range(0, size).toArray();
        this.acknowledged = new int[size];
        this.sent = new int[size];
        if (order == Order.RANDOM) {
            shuffle(loadOrder);
        }
    }

    /** Returns the value of {@code --value-bytes}. */
    static int valueBytes(BenchArguments arguments, int otherwise) {
        int bytes = arguments.number("value-bytes", MIN_VALUE_BYTES, otherwise);
        if (bytes > MAX_VALUE_BYTES) {
            throw new BenchUsageException(
                    "--value-bytes: " + bytes + " (expected: " + MIN_VALUE_BYTES + ".." + MAX_VALUE_BYTES + ")");
        }
        return bytes;
    }

    int size() {
        return loadOrder.length;
    }

    /** Returns the size of one key and its value. */
    int entryBytes() {
        return ExpectedKeys.KEY_BYTES + valueBytes;
    }

    /** Returns how many puts fit in one transaction. */
    int batchKeys() {
        return Math.min(MAX_BATCH_KEYS, GrpcClientCodec.REQUEST_LIMIT_BYTES / (entryBytes() + PUT_FRAMING_BYTES));
    }

    /** Starts a write. No other write of these keys may be in flight. */
    Write begin(int from, int to) {
        writes++;
        for (int position = from; position < to; position++) {
            sent[loadOrder[position]] = writes;
        }
        return new Write(writes, from, to);
    }

    /** Returns the keys and values of a write, in the order of its operations. */
    List<KeyValue> entries(Write write, long revision) {
        var entries = new ArrayList<KeyValue>();
        for (int position = write.from(); position < write.to(); position++) {
            int index = loadOrder[position];
            entries.add(new KeyValue(ExpectedKeys.key(index), value(index, write.number()), revision));
        }
        return entries;
    }

    void acknowledge(Write write, long revision) {
        for (int position = write.from(); position < write.to(); position++) {
            acknowledged[loadOrder[position]] = write.number();
        }
        history.put(revision, write);
    }

    /** Records that the keys {@code from..to-1} were deleted. */
    void deleted(int from, int to) {
        for (int index = from; index < to; index++) {
            acknowledged[index] = 0;
        }
    }

    long existingKeys() {
        return IntStream.of(acknowledged).filter(write -> write != 0).count();
    }

    /** Returns whether {@code found} is exactly the existing keys of {@code from..to-1}, with their current values. */
    boolean matches(int from, int to, List<KeyValue> found) {
        var entries = found.iterator();
        for (int index = from; index < to; index++) {
            if (acknowledged[index] != 0 && !(entries.hasNext() && isCurrent(index, entries.next()))) {
                return false;
            }
        }
        return !entries.hasNext();
    }

    /** Returns the acknowledged writes by revision. */
    NavigableMap<Long, Write> history() {
        return history;
    }

    /** Returns whether a write puts one of the keys {@code from..to-1}. */
    boolean touches(Write write, int from, int to) {
        return IntStream.range(write.from(), write.to())
                .anyMatch(position -> loadOrder[position] >= from && loadOrder[position] < to);
    }

    private boolean isCurrent(int index, KeyValue found) {
        var value = found.value();
        if (!found.key().equals(ExpectedKeys.key(index))
                || value.length() != valueBytes
                || !value.chars().limit(MIN_VALUE_BYTES).allMatch(HexFormat::isHexDigit)) {
            return false;
        }
        int write = HexFormat.fromHexDigits(value, MIN_VALUE_BYTES / 2, MIN_VALUE_BYTES);
        return write >= acknowledged[index] && write <= sent[index] && value.equals(value(index, write));
    }

    private String value(int index, int write) {
        int offset = Math.floorMod(index * 7_919 + write * 104_729, FILLER_OFFSETS);
        return HEX.toHexDigits(index)
                + HEX.toHexDigits(write)
                + FILLER.substring(offset, offset + valueBytes - MIN_VALUE_BYTES);
    }

    private static void shuffle(int[] numbers) {
        var random = new SplittableRandom(1);
        for (int last = numbers.length - 1; last > 0; last--) {
            int other = random.nextInt(last + 1);
            int swapped = numbers[last];
            numbers[last] = numbers[other];
            numbers[other] = swapped;
        }
    }

    private static String filler() {
        var bytes = new byte[FILLER_OFFSETS + MAX_VALUE_BYTES];
        new SplittableRandom(1).nextBytes(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
