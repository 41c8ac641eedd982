package io.headgate.replica;

import io.headgate.base.ErrorText;
import io.headgate.consensus.Membership;
import io.headgate.consensus.Payload;
import io.headgate.log.Checkpoint;
import io.headgate.log.CheckpointChunk;
import io.headgate.log.CheckpointHeader;
import io.headgate.log.CheckpointStore;
import io.headgate.log.CheckpointWriter;
import io.headgate.pages.PageSnapshot;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.DirectoryCodec;
import io.headgate.replica.protocol.MalformedDataException;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.store.CodecException;
import io.headgate.store.Keyspace;
import io.headgate.store.KeyspaceView;
import io.headgate.store.StateReader;
import io.headgate.store.StateWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serializes an {@link AppliedState}. Its <i>cluster part</i> is the format version (1 byte, see {@link
 * ClusterFormats}), the number of members (4) and each as encoded by {@link DirectoryCodec}, the number of origins (4)
 * and the id of each one's last batch (3 × 8).
 *
 * <p>A checkpoint file has the membership in its header, the cluster part in its first chunk, and the store in the
 * others. An instance produces these chunks, on one thread at a time. The metadata of a commit of the page file is:
 *
 * <pre>
 * cluster 8 · slot 8 · log start 8 · length 4 · membership · length 4 · cluster part · the store's summary
 * </pre>
 */
final class AppliedStateCodec implements AutoCloseable {
    /** The replica's thread writes a chunk of this size in less than a millisecond. */
    static final int CHUNK_BYTES = 128 << 10;

    private static final int LOG_START_OFFSET = 2 * Long.BYTES;
    private static final int BATCH_ID_BYTES = 3 * Long.BYTES;

    private final StateWriter store;
    private @Nullable ByteBuffer first;
    private boolean hasMore = true;

    private AppliedStateCodec(StateWriter store, ByteBuffer first) {
        this.store = store;
        this.first = first;
    }

    /** Starts to serialize the current state for a checkpoint file. Called between slots. */
    static AppliedStateCodec of(AppliedState state) {
        return new AppliedStateCodec(state.keyspace().snapshot(), encodeClusterPart(state));
    }

    /** Returns the metadata for a commit of a view of the state's store. Called between slots. */
    static byte[] encodeMetadata(long clusterId, AppliedState state, KeyspaceView view) {
        ByteBuffer membership = state.membership().toPayload().buffer();
        ByteBuffer cluster = encodeClusterPart(state);
        byte[] summary = view.encodeSummary();
        int size = 3 * Long.BYTES + 2 * Integer.BYTES + membership.remaining() + cluster.remaining() + summary.length;
        return ByteBuffer.allocate(size)
                .putLong(clusterId)
                .putLong(state.slot())
                .putLong(/* log start */ state.slot())
                .putInt(membership.remaining())
                .put(membership)
                .putInt(cluster.remaining())
                .put(cluster)
                .put(summary)
                .array();
    }

    /**
     * Opens the state of a commit. Blocks.
     *
     * @param pages closed by the state's keyspace
     * @throws MalformedDataException if the commit is of another cluster or a newer release
     */
    static AppliedState open(long clusterId, PageSnapshot pages, ByteBuffer metadata, Executor readers) {
        try {
            long cluster = metadata.getLong();
            if (cluster != clusterId) {
                throw new MalformedDataException("the page file is of cluster " + Long.toHexString(cluster)
                        + " (expected: " + Long.toHexString(clusterId) + ")");
            }
            long slot = metadata.getLong();
            metadata.position(metadata.position() + Long.BYTES);
            Membership membership = Membership.of(Payload.of(field(metadata)));
            ByteBuffer clusterPart = ByteBuffer.wrap(field(metadata));
            checkFormat(clusterPart.get(0));
            return decode(slot, Keyspace.open(pages, metadata, readers), membership, clusterPart);
        } catch (BufferUnderflowException | CodecException e) {
            throw new MalformedDataException("malformed metadata in the page file: " + ErrorText.of(e));
        }
    }

    /**
     * Returns the slot after which the member's durable log is known to hold the chosen entries, up to the commit's
     * slot. Elsewhere behind the commit it may hold votes that lost. It is the commit's own slot unless it was set.
     */
    static long logStart(ByteBuffer metadata) {
        return metadata.getLong(LOG_START_OFFSET);
    }

    static void setLogStart(byte[] metadata, long slot) {
        ByteBuffer.wrap(metadata).putLong(LOG_START_OFFSET, slot);
    }

    private static byte[] field(ByteBuffer from) {
        byte[] field = new byte[from.getInt()];
        from.get(field);
        return field;
    }

    private static ByteBuffer encodeClusterPart(AppliedState state) {
        return encode(
                state.format(), state.directory().values(), state.lastBatches().values());
    }

    private static ByteBuffer encode(
            int format, Collection<MemberDirectoryEntry> directory, Collection<BatchId> lastBatches) {
        int size = 1 + 2 * Integer.BYTES + BATCH_ID_BYTES * lastBatches.size();
        for (MemberDirectoryEntry entry : directory) {
            size += DirectoryCodec.size(entry);
        }
        ByteBuffer into = ByteBuffer.allocate(size)
                .put((byte) ClusterFormats.version(format))
                .putInt(directory.size());
        directory.forEach(entry -> DirectoryCodec.encode(entry, into));
        into.putInt(lastBatches.size());
        lastBatches.forEach(
                name -> into.putLong(name.origin()).putLong(name.incarnation()).putLong(name.sequence()));
        return into.flip();
    }

    boolean hasMore() {
        return hasMore;
    }

    /**
     * Returns the next chunk. Blocks.
     *
     * @throws io.headgate.store.Unavailable if a page is damaged
     */
    ByteBuffer nextChunk() {
        ByteBuffer chunk = first;
        first = null;
        if (chunk == null) {
            chunk = ByteBuffer.allocate(CHUNK_BYTES);
            hasMore = store.write(chunk);
            chunk.flip();
        }
        return chunk;
    }

    /** Writes a whole checkpoint file on this thread. The caller finishes the returned writer. */
    static CheckpointWriter writeAll(long clusterId, AppliedState state, CheckpointStore checkpoints) {
        CheckpointWriter writer = checkpoints.write(header(clusterId, state));
        try (AppliedStateCodec stream = of(state)) {
            while (stream.hasMore()) {
                writer.add(stream.nextChunk());
            }
        }
        return writer;
    }

    static CheckpointHeader header(long clusterId, AppliedState state) {
        return new CheckpointHeader(
                clusterId,
                state.slot(),
                /* ballot= */ 0,
                state.membership().toPayload().buffer());
    }

    @Override
    public void close() {
        store.close();
    }

    /**
     * Reads a checkpoint file into an empty store. Blocks.
     *
     * @throws MalformedDataException if the file passes its checksums but cannot be decoded
     */
    static AppliedState read(Checkpoint checkpoint, Keyspace target) {
        Reading reading = new Reading(target);
        for (int index = 0; index < checkpoint.totals().chunks(); index++) {
            reading.addChunk(checkpoint.read(index));
        }
        return reading.finish(checkpoint);
    }

    /** Builds a state incrementally from the chunks of a checkpoint. Confined to the replica's thread. */
    static final class Reading {
        private final StateReader store;
        private ByteBuffer first = ByteBuffer.allocate(0);
        private @Nullable CodecException failure;

        Reading(Keyspace target) {
            store = new StateReader(target);
        }

        /** Consumes the next chunk, whose buffer may be reused afterwards. {@link #finish} reports decoding errors. */
        void addChunk(CheckpointChunk chunk) {
            if (chunk.index() == 0) {
                ByteBuffer bytes = chunk.bytes();
                first = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
            } else if (failure == null) {
                try {
                    store.read(chunk.bytes());
                } catch (CodecException e) {
                    failure = e;
                }
            }
        }

        /**
         * Returns the state, after all chunks of the checkpoint have been added.
         *
         * @throws MalformedDataException if the chunks pass their checksums but cannot be decoded
         */
        AppliedState finish(Checkpoint checkpoint) {
            try {
                if (failure != null) {
                    throw failure;
                }
                return decode(checkpoint.header().slot(), store.finish(), membership(checkpoint), first);
            } catch (CodecException e) {
                throw new MalformedDataException("malformed checkpoint state: " + e.getMessage());
            }
        }
    }

    static Membership membership(Checkpoint checkpoint) {
        ByteBuffer metadata = checkpoint.header().metadata();
        byte[] bytes = new byte[metadata.remaining()];
        metadata.get(bytes);
        return Membership.of(Payload.of(bytes));
    }

    /** Returns the format that a version stands for. */
    private static int checkFormat(byte version) {
        int format = Byte.toUnsignedInt(version) - ClusterFormats.version(0);
        if (format < 0 || format > ClusterFormats.NEWEST) {
            throw new MalformedDataException("unsupported checkpoint format " + Byte.toUnsignedInt(version)
                    + " (expected: " + ClusterFormats.version(0) + ".." + ClusterFormats.version(ClusterFormats.NEWEST)
                    + "). It needs a newer release of headgate.");
        }
        return format;
    }

    private static AppliedState decode(long slot, Keyspace keyspace, Membership membership, ByteBuffer from) {
        try {
            int format = checkFormat(from.get());
            Map<Long, MemberDirectoryEntry> directory = new TreeMap<>();
            for (int left = from.getInt(); left > 0; left--) {
                MemberDirectoryEntry entry = DirectoryCodec.decode(from);
                directory.put(entry.member().id(), entry);
            }
            Map<Long, BatchId> lastBatches = new TreeMap<>();
            for (int left = from.getInt(); left > 0; left--) {
                BatchId name = new BatchId(from.getLong(), from.getLong(), from.getLong());
                lastBatches.put(name.origin(), name);
            }
            return new AppliedState(format, slot, keyspace, membership, directory, lastBatches);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedDataException("malformed checkpoint state: " + ErrorText.of(e));
        }
    }
}
