package io.headgate.replica;

import io.headgate.consensus.SnapshotPart;
import io.headgate.disk.DiskException;
import io.headgate.disk.SyncOutcome;
import io.headgate.pages.DamagedPageException;
import io.headgate.pages.EntryStream;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageEditor;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSnapshot;
import io.headgate.replica.protocol.StatePart;
import io.headgate.store.KeyspaceView;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the parts of a {@link StateSender} to a new page file, commits it, and puts it in the place of the current
 * one. Until then the member keeps its own state. Confined to the replica's thread.
 */
final class StateReceiver {
    /** Progress is logged each time this much has arrived. */
    private static final long PROGRESS_BYTES = 256L << 20;

    /** The pause after a failed transfer, which doubles with each further one. An attempt may fill the disk. */
    private static final long MIN_BACKOFF_NANOS = 1_000_000_000L;

    private static final long MAX_BACKOFF_NANOS = 32 * MIN_BACKOFF_NANOS;

    private static final String NO_ROOM = "the disk needs room for a second copy of the data";

    /** Switches the member to a received state. */
    @FunctionalInterface
    interface Installer {
        /** Called between slots, when the file is durable under the name of the current one. */
        void install(AppliedState received, PageFile file);
    }

    private static final class Transfer {
        final long id;
        final byte[] metadata;
        final PageFile file;
        final PageEditor editor;
        long nextOffset;
        long partNanos;

        Transfer(StatePart first, PageFile.Opened empty) {
            id = first.transfer();
            metadata = new byte[first.body().remaining()];
            first.body().get(metadata);
            file = empty.file();
            try (PageSnapshot pages = empty.snapshot()) {
                editor = pages.edit(PageAccess.BLOCKING);
            }
        }
    }

    private final long clusterId;
    private final AppliedState state;
    private final ApplyQueue queue;
    private final PageFiles files;
    private final MemberEnvironment environment;
    private final Installer installer;
    private @Nullable Transfer transfer;

    /** Whether a part is being written, or the complete state is being installed. */
    private boolean isBusy;

    /** The pause after the last failure, and its end; 0 if no transfer has failed since the last one succeeded. */
    private long pauseNanos;

    private long pauseEndNanos;

    StateReceiver(
            long clusterId,
            AppliedState state,
            ApplyQueue queue,
            PageFiles files,
            MemberEnvironment environment,
            Installer installer) {
        this.clusterId = clusterId;
        this.state = state;
        this.queue = queue;
        this.files = files;
        this.environment = environment;
        this.installer = installer;
    }

    boolean isBusy() {
        return isBusy;
    }

    /** Returns the time until the next transfer should start; 0 unless one has failed recently. */
    long backoffNanos() {
        return pauseNanos == 0 ? 0 : Math.max(0, pauseEndNanos - environment.nanoTime());
    }

    /**
     * Stores a part. After the last one, the member's durable state is at least that of the part's slot, or consensus
     * has already emitted that slot.
     *
     * @param stored receives the offset of the part that is needed next; 0 to start again
     */
    void store(SnapshotPart part, LongConsumer stored) {
        StatePart decoded = isBusy ? null : StatePart.decode(part.bytes());
        if (decoded != null && part.offset() == 0) {
            start(decoded, part, stored);
        } else if (decoded == null || transfer == null || transfer.id != decoded.transfer()) {
            stored.accept(0);
        } else if (part.offset() != transfer.nextOffset) {
            stored.accept(transfer.nextOffset);
        } else {
            write(transfer, decoded, part, stored);
        }
    }

    /** A new member normally starts with a transfer. Any other member has fallen behind, or is damaged. */
    private void logProgress(String line) {
        if (state.slot() == 0) {
            environment.log(line);
        } else {
            environment.warn(line);
        }
    }

    private void start(StatePart first, SnapshotPart part, LongConsumer stored) {
        abort();
        Transfer started;
        try {
            started = new Transfer(first, files.createIncoming());
        } catch (DiskException _) {
            fail(NO_ROOM, stored);
            return;
        }
        logProgress("receiving the state up to slot " + part.slot() + " from another member");
        transfer = started;
        advance(started, part, stored);
    }

    private void advance(Transfer current, SnapshotPart part, LongConsumer stored) {
        current.nextOffset = part.offset() + part.bytes().size();
        current.partNanos = environment.nanoTime();
        if (current.nextOffset / PROGRESS_BYTES > part.offset() / PROGRESS_BYTES) {
            logProgress("received " + (current.nextOffset >> 20) + " MiB of the state");
        }
        stored.accept(current.nextOffset);
    }

    private void write(Transfer current, StatePart decoded, SnapshotPart part, LongConsumer stored) {
        isBusy = true;
        environment.offload(() -> load(decoded, current.editor), isWritten -> {
            if (!isWritten) {
                fail(current, stored);
            } else if (part.isLast()) {
                commit(current, isDone -> {
                    isBusy = false;
                    if (isDone) {
                        advance(current, part, stored);
                    } else {
                        fail(current, stored);
                    }
                });
            } else {
                isBusy = false;
                advance(current, part, stored);
            }
        });
    }

    private static boolean load(StatePart part, PageEditor editor) {
        try {
            EntryStream.load(part.body(), editor);
            return editor.spillIfFull();
        } catch (DamagedPageException _) {
            return false;
        }
    }

    private void fail(Transfer current, LongConsumer stored) {
        fail(current.file.damage().orElse(NO_ROOM), stored);
    }

    private void fail(String reason, LongConsumer stored) {
        pauseNanos = Math.clamp(2 * pauseNanos, MIN_BACKOFF_NANOS, MAX_BACKOFF_NANOS);
        pauseEndNanos = environment.nanoTime() + pauseNanos;
        environment.warn("the state from another member cannot be written: " + reason + ". Retrying in "
                + pauseNanos / MIN_BACKOFF_NANOS + " s.");
        isBusy = false;
        abort();
        stored.accept(0);
    }

    private void commit(Transfer current, Consumer<Boolean> completion) {
        environment.offload(
                () -> merge(current),
                merged -> merged.ifPresentOrElse(
                        received -> commit(current, received, completion), () -> completion.accept(false)));
    }

    /** Blocks. Returns empty if the disk is full or returns damaged pages. */
    private Optional<AppliedState> merge(Transfer current) {
        try (PageSnapshot buffered = current.editor.snapshot()) {
            AppliedState received = AppliedStateCodec.open(
                    clusterId, buffered.merge(), ByteBuffer.wrap(current.metadata), environment.readers());
            if (received.keyspace().isUsable()) {
                return Optional.of(received);
            }
            received.keyspace().discard();
        } catch (DiskException | DamagedPageException _) {
            // Reported by the caller.
        }
        return Optional.empty();
    }

    private void commit(Transfer current, AppliedState received, Consumer<Boolean> completion) {
        KeyspaceView view = received.keyspace().view();
        current.file.commit(view.pages(), current.metadata, environment, result -> {
            view.close();
            switch (result) {
                case DURABLE -> queue.betweenSlots(() -> install(current, received, () -> completion.accept(true)));
                case DISK_FULL -> {
                    received.keyspace().discard();
                    completion.accept(false);
                }
                case SYNC_FAILED -> environment.fatal("fsync of the received state failed");
            }
        });
    }

    private void install(Transfer current, AppliedState received, Runnable completion) {
        // A batch that stopped at a damaged page has left the keyspace ahead of the state's slot.
        long ownSlot = Math.max(state.slot(), state.keyspace().slot());
        if (received.slot() < ownSlot) {
            received.keyspace().discard();
            abort();
            completion.run();
            return;
        }
        queue.suspend();
        files.renameIncoming();
        environment.disk().sync(outcome -> {
            if (outcome == SyncOutcome.FAILED) {
                environment.fatal("fsync of the data directory failed");
                return;
            }
            current.editor.close();
            transfer = null;
            pauseNanos = 0;
            installer.install(received, current.file);
            completion.run();
            queue.resume();
        });
    }

    /** Drops an incomplete state. Not to be called while {@link #isBusy}. */
    void abort() {
        if (transfer != null) {
            transfer.editor.close();
            transfer.file.close();
            transfer = null;
            PageFiles.deleteIncoming(environment.disk());
        }
    }

    /** To be called about every second. */
    void maintain() {
        if (transfer != null && !isBusy && environment.nanoTime() - transfer.partNanos > StateSender.IDLE_NANOS) {
            abort();
        }
    }
}
