package io.headgate.pages;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The pager: reads nodes through the cache, and writes new generations to the pages that no existing one uses. Reads
 * are thread-safe and take no lock; writes are guarded by {@code writeLock}.
 */
final class PageStorage {
    private final DiskFile file;
    private final PageSettings settings;
    private final PageCache cache;
    private final TreeNode.Loader blockingLoader = this::loadBlocking;
    private final TreeNode.Loader cachedLoader = this::loadCached;
    private final ReentrantLock writeLock = new ReentrantLock();

    /** All generations that have a reference. A page is free if none of them uses it. */
    private final List<TreeGeneration> generations = new CopyOnWriteArrayList<>();

    private final AtomicLong nodeReads = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();

    // Written under writeLock, read by any thread.
    private volatile long fileBytes;
    private volatile long usedBytes;
    private volatile long spillAtBytes;
    private volatile boolean canShrink;

    /** The first damage that a read has found. */
    private volatile @Nullable String damage;

    /** The pages that the last merge wrote for its changes. Guarded by {@code writeLock}. */
    private int recentPages;

    PageStorage(DiskFile file, PageSettings settings) {
        this.file = file;
        this.settings = settings;
        cache = new PageCache(settings.cacheBytes());
        spillAtBytes = 2 * settings.bufferBytes();
        fileBytes = file.size();
    }

    PageCache cache() {
        return cache;
    }

    @Nullable
    String damage() {
        return damage;
    }

    boolean canShrink() {
        return canShrink;
    }

    boolean mustSpill(long bufferedBytes) {
        return bufferedBytes >= spillAtBytes;
    }

    PageStatistics statistics() {
        return new PageStatistics(fileBytes, usedBytes, cache.bytes(), nodeReads.get(), writtenBytes.get());
    }

    // Reading.

    TreeNode.Loader loader(PageAccess access) {
        return access == PageAccess.BLOCKING ? blockingLoader : cachedLoader;
    }

    private PageNode loadCached(PageExtent extent) {
        PageNode node = cache.get(extent.firstPage());
        if (node == null) {
            throw new PageMiss();
        }
        return node;
    }

    private PageNode loadBlocking(PageExtent extent) {
        PageNode node = cache.get(extent.firstPage());
        if (node == null) {
            node = new PageNode(read(extent));
            cache.add(extent.firstPage(), node);
        }
        return node;
    }

    /** Loads a node without affecting the cache. */
    PageNode loadOnce(PageExtent extent) {
        PageNode node = cache.peek(extent.firstPage());
        return node != null ? node : new PageNode(read(extent));
    }

    /** Reads bytes from the disk, and verifies their checksum. */
    byte[] read(PageExtent extent) {
        nodeReads.incrementAndGet();
        byte[] bytes = new byte[extent.length()];
        int offset = 0;
        for (int run = 0; run < extent.runs(); run++) {
            int length = Math.min(extent.pages(run) * PageExtent.PAGE_BYTES, bytes.length - offset);
            try {
                long position = (long) extent.start(run) * PageExtent.PAGE_BYTES;
                if (file.read(position, ByteBuffer.wrap(bytes, offset, length)) < length) {
                    throw damaged(extent.start(run), "the file is truncated");
                }
            } catch (UncheckedIOException e) {
                throw damaged(extent.start(run), "cannot be read: " + e.getMessage());
            }
            offset += length;
        }
        if (!extent.matches(bytes)) {
            throw damaged(extent.firstPage(), "checksum mismatch");
        }
        return bytes;
    }

    private DamagedPageException damaged(int page, String problem) {
        var failure = new DamagedPageException(page, problem);
        if (damage == null) {
            damage = failure.getMessage();
        }
        return failure;
    }

    // Generations.

    /** Returns the generation that a file starts with, with one reference. */
    TreeGeneration first(@Nullable ChildPointer[] roots, BitSet pages) {
        usedBytes = (long) pages.cardinality() * PageExtent.PAGE_BYTES;
        canShrink = isOversized(pages);
        return register(roots, pages);
    }

    TreeGeneration register(@Nullable ChildPointer[] roots, BitSet pages) {
        var generation = new TreeGeneration(this, roots, pages);
        generations.add(generation);
        return generation;
    }

    /** Called when a generation has lost its last reference. The last generation takes the file with it. */
    void released(TreeGeneration generation) {
        generations.remove(generation);
        if (generations.isEmpty()) {
            file.release();
        }
    }

    private BitSet reservedPages() {
        var reserved = new BitSet();
        generations.forEach(generation -> reserved.or(generation.pages()));
        return reserved;
    }

    // Writing.

    /** Returns a new generation with the contents of another one and a write buffer. */
    TreeGeneration merge(TreeGeneration base, WriteBuffer buffer) {
        writeLock.lock();
        try {
            recentPages = buffer.heapBytes() == 0 ? 0 : recentPages;
            int pageLimit = ShrinkPolicy.pageLimit(base.pages(), reservedPages(), recentPages);
            var pages = (BitSet) base.pages().clone();
            TreeGeneration merged = write(pages, writer -> {
                var roots = new @Nullable ChildPointer[PageFile.TREES];
                for (int tree = 0; tree < roots.length; tree++) {
                    roots[tree] = new TreeMerge(this, writer, buffer.scan(tree, TreeScan.ALL), pageLimit)
                            .into(base.root(tree));
                }
                writer.flush();
                int moved = base.pages()
                        .get(Math.min(pageLimit, base.pages().length()), Integer.MAX_VALUE)
                        .cardinality();
                recentPages = buffer.heapBytes() == 0 ? 0 : Math.max(0, writer.writtenPages() - moved);
                return register(roots, pages);
            });
            usedBytes = (long) pages.cardinality() * PageExtent.PAGE_BYTES;
            spillAtBytes = 2 * settings.bufferBytes();
            return merged;
        } catch (DiskException full) {
            // Editors would otherwise repeat the attempt with every change.
            spillAtBytes = Math.max(spillAtBytes, buffer.heapBytes() + settings.bufferBytes());
            throw full;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Runs work that writes pages. The work flushes the writer and registers a generation that uses them.
     *
     * @param pages the pages of that generation, which the writer updates
     */
    <T> T write(BitSet pages, Function<PageWriter, T> work) {
        writeLock.lock();
        try {
            if (file.size() < RootBlock.BYTES) {
                file.write(0, ByteBuffer.allocate(RootBlock.BYTES));
            }
            BitSet reserved = reservedPages();
            cache.retainAll(reserved);
            var writer = new PageWriter(file, reserved, pages);
            T result = work.apply(writer);
            writtenBytes.addAndGet((long) writer.writtenPages() * PageExtent.PAGE_BYTES);
            return result;
        } finally {
            fileBytes = file.size();
            writeLock.unlock();
        }
    }

    /** Drops the nodes and the end of the file that no generation uses. */
    void trim(TreeGeneration current) {
        writeLock.lock();
        try {
            BitSet reserved = reservedPages();
            cache.retainAll(reserved);
            long keptPages = Math.max(reserved.length(), reserved.cardinality() + 3L * recentPages);
            if (file.size() > keptPages * PageExtent.PAGE_BYTES) {
                file.truncate(keptPages * PageExtent.PAGE_BYTES);
            }
            fileBytes = file.size();
            canShrink = isOversized(current.pages());
        } finally {
            writeLock.unlock();
        }
    }

    private boolean isOversized(BitSet used) {
        int pages = used.cardinality();
        return PageExtent.pagesFor(fileBytes) > pages + ShrinkPolicy.slackPages(pages, /* recentPages= */ 0);
    }
}
