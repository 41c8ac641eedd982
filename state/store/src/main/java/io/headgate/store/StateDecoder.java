package io.headgate.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the output of a {@link StateWriter}, fed in chunks of any size, into records. Confined to one thread.
 *
 * <p>Checks that the header is the first record, and that the end record is the last and has the right count. After a
 * {@link CodecException} the decoder is unusable.
 */
final class StateDecoder {
    private static final int MAX_SIZE_BYTES = 5;

    /** Holds the undecoded bytes, from {@link #begin} to before {@link #end}. */
    private byte[] held = new byte[4 << 10];

    private int begin;
    private int end;

    private long records;
    private boolean hasEnded;

    /** Consumes all remaining bytes of a chunk. */
    void add(ByteBuffer chunk) {
        int size = end - begin;
        if (end + chunk.remaining() > held.length) {
            byte[] target = held;
            if (size + chunk.remaining() > held.length) {
                target = new byte[Math.max(2 * held.length, size + chunk.remaining())];
            }
            System.arraycopy(held, begin, target, 0, size);
            held = target;
            begin = 0;
            end = size;
        }
        int more = chunk.remaining();
        chunk.get(held, end, more);
        end += more;
    }

    /** Returns the next record, or null if it has not been added in full. */
    @Nullable
    StateRecord next() {
        int size = nextSize();
        if (size > end - begin) {
            return null;
        }
        var source = new CodecInput(held, begin, begin + size);
        begin += size;
        source.unsigned();
        StateRecord record = StateRecord.read(source);
        if (hasEnded) {
            throw new CodecException("a record after the end: " + kind(record));
        }
        if (record instanceof StateRecord.Header != (records == 0)) {
            throw new CodecException(
                    records == 0
                            ? "first record: " + kind(record) + " (expected: a header)"
                            : "a second header: " + record);
        }
        if (record instanceof StateRecord.End(var expected)) {
            if (expected != records) {
                throw new CodecException(records + " records (expected: " + expected + ")");
            }
            hasEnded = true;
        }
        records++;
        return record;
    }

    /** Names a record without its content, which may be secret. */
    static String kind(StateRecord record) {
        return record.getClass().getSimpleName();
    }

    /** Returns the bytes of the next record including its size; more than there are if the size is incomplete. */
    private int nextSize() {
        int content = 0;
        for (int i = 0; i < MAX_SIZE_BYTES && begin + i < end; i++) {
            int octet = held[begin + i];
            content |= (octet & 0x7f) << (7 * i);
            if (octet >= 0) {
                if (content < 1 || content > StateRecord.MAX_BYTES) {
                    throw new CodecException(
                            "record of " + content + " bytes (expected: 1.." + StateRecord.MAX_BYTES + ")");
                }
                return i + 1 + content;
            }
        }
        if (end - begin >= MAX_SIZE_BYTES) {
            throw new CodecException("a record's size of more than 5 bytes (expected: at most 4)");
        }
        return Integer.MAX_VALUE;
    }

    /** @throws CodecException unless the end record was returned and nothing follows it */
    void finish() {
        if (!hasEnded || begin < end) {
            throw new CodecException("the state ends after " + records + " records (expected: its end record)");
        }
    }
}
