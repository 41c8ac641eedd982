package io.headgate.store;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a store from the output of a {@link StateWriter}, fed in chunks of any size. Confined to one thread.
 *
 * <p>Nothing is guessed: a record that does not fit to those before it is a {@link CodecException}.
 */
public final class StateReader {
    private static final int MAX_SIZE_BYTES = 5;

    private final Keyspace target;

    /** What has come and was not read yet stands from {@link #begin} to before {@link #end}. */
    private byte[] held = new byte[4 << 10];

    private int begin;
    private int end;

    private @Nullable StateRestorer rebuilding;
    private long records;
    private boolean hasEnded;

    /** Reads into a store in memory. */
    public StateReader() {
        this(new Keyspace());
    }

    /** Reads into an empty store, and blocks on its disk. */
    public StateReader(Keyspace target) {
        this.target = target;
    }

    /** Returns whether the target's disk was full at some point, so that the data since then is held in memory. */
    public boolean hasRunOutOfSpace() {
        return rebuilding != null && rebuilding.hasRunOutOfSpace();
    }

    /**
     * Takes the next bytes, all that the chunk has.
     *
     * @throws CodecException if they do not go on with a state; this reader is of no more use then
     */
    public void read(ByteBuffer chunk) {
        hold(chunk);
        for (int size = nextSize(); size <= end - begin; size = nextSize()) {
            readRecord(size);
        }
    }

    private void hold(ByteBuffer chunk) {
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

    /** Bytes of the next record, its size included; more than there are if even that is not there in full. */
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

    private void readRecord(int size) {
        var source = new CodecInput(held, begin, begin + size);
        begin += size;
        source.unsigned();
        StateRecord record = StateRecord.read(source);
        if (hasEnded) {
            throw new CodecException("a record after the end: " + record);
        }
        apply(record);
        records++;
    }

    private void apply(StateRecord record) {
        if (record instanceof StateRecord.Header header) {
            if (rebuilding != null) {
                throw new CodecException("a second header: " + header);
            }
            rebuilding = new StateRestorer(header, target);
            return;
        }
        StateRestorer state = rebuilding;
        if (state == null) {
            throw new CodecException("first record: " + record + " (expected: a header)");
        }
        if (record instanceof StateRecord.End(var expected)) {
            if (expected != records) {
                throw new CodecException(records + " records (expected: " + expected + ")");
            }
            state.finish();
            hasEnded = true;
        } else {
            state.add(record);
        }
    }

    /**
     * The store, once all has been read.
     *
     * @throws CodecException if the end has not been read
     */
    public Keyspace finish() {
        StateRestorer state = rebuilding;
        if (!hasEnded || state == null || begin < end) {
            throw new CodecException("the state ends after " + records + " records (expected: its end record)");
        }
        return target;
    }
}
