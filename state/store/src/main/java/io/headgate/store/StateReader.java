package io.headgate.store;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a store from the output of a {@link StateWriter}, fed in chunks of any size. Confined to one thread.
 *
 * <p>Nothing is guessed: a record that does not fit to those before it is a {@link CodecException}.
 */
public final class StateReader {
    private final StateDecoder decoder = new StateDecoder();
    private final Keyspace target;
    private @Nullable StateRestorer rebuilding;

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
     * Consumes all remaining bytes of a chunk.
     *
     * @throws CodecException if they do not continue a valid state; the reader is unusable then
     */
    public void read(ByteBuffer chunk) {
        decoder.add(chunk);
        for (StateRecord record = decoder.next(); record != null; record = decoder.next()) {
            add(record);
        }
    }

    /** Applies a record from a {@link StateDecoder}, which returns the header first. */
    void add(StateRecord record) {
        switch (record) {
            case StateRecord.Header header -> rebuilding = new StateRestorer(header, target);
            case StateRecord.End _ -> Objects.requireNonNull(rebuilding).finish();
            default -> Objects.requireNonNull(rebuilding).add(record);
        }
    }

    /**
     * Returns the store, after the last chunk.
     *
     * @throws CodecException if the end record has not been read
     */
    public Keyspace finish() {
        decoder.finish();
        return target;
    }
}
