package io.headgate.pages;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A file of B+ trees, and the protocol that commits a snapshot of them. Confined to the thread that owns the disk,
 * except where a method says otherwise. The file is released when this object and all of its snapshots are closed.
 *
 * <p>A commit writes its manifest, and then takes three steps, each ending with a sync: the pages, the first root
 * block, the second one. The pages of the previous commit become free only after the last step.
 */
public final class PageFile implements AutoCloseable {
    /** The number of trees in a file. An empty tree takes no page. */
    public static final int TREES = 32;

    /** The result of making a commit durable. */
    public enum CommitResult {
        DURABLE,
        /** The disk is full. The file remains usable, and opens at this commit or the previous one. */
        DISK_FULL,
        /** A sync failed, so the contents of the disk are unknown. The process must exit. */
        SYNC_FAILED
    }

    /**
     * A file that was just created or opened.
     *
     * @param snapshot its contents, which the caller closes
     * @param metadata as it was committed; empty for a new file
     */
    public record Opened(PageFile file, PageSnapshot snapshot, ByteBuffer metadata) {}

    /** A manifest that is written but not yet durable, and the generation that retains its pages. */
    private record Prepared(RootBlock root, TreeGeneration generation) {}

    private final DiskFile file;
    private final PageSettings settings;
    private final PageStorage storage;

    /** The commits at which the file could open after a power failure. */
    private final List<TreeGeneration> recoverable = new ArrayList<>();

    private @Nullable RootBlock root;
    private boolean isCommitting;
    private boolean isClosed;

    /** Set by a failed sync. The kernel may have dropped the writes, so a later sync would prove nothing. */
    private boolean hasSyncFailed;

    private PageFile(DiskFile file, PageSettings settings) {
        this.file = file;
        this.settings = settings;
        storage = new PageStorage(file, settings);
    }

    /**
     * Starts with empty trees. Nothing is written before the first merge.
     *
     * @param file an empty file, from {@link io.headgate.disk.Disk#openConcurrent}
     */
    public static Opened create(DiskFile file, PageSettings settings) {
        if (file.size() != 0) {
            throw new IllegalArgumentException("file: " + file.size() + " bytes (expected: an empty file)");
        }
        var pages = new BitSet();
        pages.set(0, RootBlock.COPIES);
        var created = new PageFile(file, settings);
        TreeGeneration empty = created.storage.first(new @Nullable ChildPointer[TREES], pages);
        return new Opened(created, new PageSnapshot(empty, WriteBuffer.EMPTY), ByteBuffer.allocate(0));
    }

    /**
     * Opens the last commit, without changing the file. Reads only the root blocks and the manifest. Call {@link
     * #confirm} before the first merge or trim.
     *
     * @param file from {@link io.headgate.disk.Disk#openConcurrent}
     * @return empty if the file has no intact root block
     * @throws DamagedPageException if the manifest is damaged
     */
    public static Optional<Opened> open(DiskFile file, PageSettings settings) {
        RootBlock root = RootBlock.newest(file);
        if (root == null) {
            return Optional.empty();
        }
        var opened = new PageFile(file, settings);
        CommitManifest manifest = CommitManifest.read(opened.storage, root);
        opened.root = root;
        opened.recoverable.add(opened.storage.registerCommit(manifest.pages, manifest.allPages));
        var snapshot = new PageSnapshot(opened.storage.first(manifest.roots, manifest.pages), WriteBuffer.EMPTY);
        return Optional.of(new Opened(opened, snapshot, ByteBuffer.wrap(manifest.metadata)));
    }

    /**
     * Makes the opened commit durable by writing its root blocks again. After a crash they may exist only in the
     * kernel's cache, and the previous commit, whose pages look free, could return with a power failure.
     */
    public void confirm(Consumer<CommitResult> completion) {
        if (root == null || isCommitting) {
            throw new IllegalStateException("the file has no commit, or one is in progress");
        }
        writeRoots(root, /* copy= */ 0, begin(completion));
    }

    /**
     * Makes a merged snapshot the state in which the file opens. One commit runs at a time.
     *
     * @param merged a snapshot without buffered changes, which stays open until the completion is called
     * @param metadata returned by {@link #open}
     */
    public void commit(PageSnapshot merged, byte[] metadata, DiskWorker worker, Consumer<CommitResult> completion) {
        if (isCommitting || merged.bufferedBytes() > 0 || !storage.equals(merged.generation.storage())) {
            throw new IllegalStateException("a commit needs a merged snapshot of this file, and no other commit");
        }
        long sequence = root == null ? 1 : root.sequence() + 1;
        Consumer<CommitResult> end = begin(completion);
        worker.offload(
                () -> prepare(merged.generation, metadata, sequence),
                prepared -> prepared.ifPresentOrElse(
                        manifest -> makeDurable(manifest, end), () -> end.accept(CommitResult.DISK_FULL)));
    }

    /** Marks a commit as in progress, and returns the callback that ends it. */
    private Consumer<CommitResult> begin(Consumer<CommitResult> completion) {
        isCommitting = true;
        return result -> {
            isCommitting = false;
            if (isClosed) {
                releaseCommits(recoverable);
            }
            completion.accept(result);
        };
    }

    private Optional<Prepared> prepare(TreeGeneration generation, byte[] metadata, long sequence) {
        var pages = (BitSet) generation.pages().clone();
        try {
            return storage.write(pages, writer -> {
                var block = new RootBlock(sequence, CommitManifest.write(generation, metadata, writer));
                writer.flush();
                return Optional.of(new Prepared(block, storage.registerCommit(generation.pages(), pages)));
            });
        } catch (DiskException _) {
            return Optional.empty();
        }
    }

    private void makeDurable(Prepared prepared, Consumer<CommitResult> completion) {
        root = prepared.root();
        recoverable.add(prepared.generation());
        syncThen(
                completion,
                () -> writeRoots(
                        prepared.root(),
                        /* copy= */ 0,
                        result -> {
                            if (result == CommitResult.DURABLE) {
                                releaseCommits(recoverable.subList(0, recoverable.size() - 1));
                            }
                            completion.accept(result);
                        }));
    }

    /** Writes and syncs the root blocks from {@code copy} on, one after the other. */
    private void writeRoots(RootBlock block, int copy, Consumer<CommitResult> completion) {
        if (copy == RootBlock.COPIES) {
            completion.accept(CommitResult.DURABLE);
            return;
        }
        try {
            block.write(file, copy);
        } catch (DiskException _) {
            completion.accept(CommitResult.DISK_FULL);
            return;
        }
        syncThen(completion, () -> writeRoots(block, copy + 1, completion));
    }

    private void syncThen(Consumer<CommitResult> failure, Runnable next) {
        file.sync(outcome -> {
            hasSyncFailed |= outcome != SyncOutcome.DURABLE;
            if (hasSyncFailed) {
                failure.accept(CommitResult.SYNC_FAILED);
            } else {
                next.run();
            }
        });
    }

    private static void releaseCommits(List<TreeGeneration> commits) {
        commits.forEach(TreeGeneration::release);
        commits.clear();
    }

    /**
     * Truncates the file behind the last page in use, and drops replaced nodes from the cache. Blocks; thread-safe.
     *
     * @param current the newest snapshot, which is open
     */
    public void trim(PageSnapshot current) {
        storage.trim(current.generation);
    }

    /**
     * Returns whether rounds of merge, commit and trim would shrink the file even without changes. Such rounds make it
     * false eventually; closing an old snapshot can make it true. Thread-safe, and takes constant time.
     */
    public boolean canShrink() {
        return storage.canShrink();
    }

    /** Returns the first damage that any read has found. Thread-safe. */
    public Optional<String> damage() {
        return Optional.ofNullable(storage.damage());
    }

    /** Returns the current sizes and counters. Thread-safe. */
    public PageStatistics statistics() {
        return storage.statistics();
    }

    public PageSettings settings() {
        return settings;
    }

    /**
     * Closes the file after the commit in progress, if any. Open snapshots remain readable, but must not be merged
     * unless the file is discarded.
     */
    @Override
    public void close() {
        isClosed = true;
        if (!isCommitting) {
            releaseCommits(recoverable);
        }
    }
}
