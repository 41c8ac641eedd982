package io.headgate.pages;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The buffer pool: a bounded cache of nodes by their first page. Lookups take no lock; changes are guarded by this
 * object's monitor.
 *
 * <p>Eviction is S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023) with one
 * reference bit. A new node enters a probation queue, which gives way as soon as it exceeds a tenth of the cache. Only
 * a node that is used again moves to the main queue, so a scan does not evict the working set. The pages of recently
 * evicted nodes are remembered, and such a node skips probation when it returns.
 *
 * <p>Unlike in S3-FIFO, a full cache does not take a leaf on its first read. The nodes of a scan would otherwise live
 * just long enough to reach the heap's old generation, and the heap would grow.
 */
final class PageCache {
    private static final int PROBATION_DIVISOR = 10;

    /** A node above this fraction of the cache would displace too many others. */
    private static final int MAX_NODE_DIVISOR = 16;

    /** An estimate for a node's objects and its map entry. */
    private static final int OVERHEAD_BYTES = 128;

    private static final class Frame {
        final int page;
        final PageNode node;

        /** Written without synchronization: a lost update only changes which node is evicted. */
        boolean isReferenced;

        Frame(int page, PageNode node) {
            this.page = page;
            this.node = node;
        }

        long bytes() {
            return (long) node.bytes().length + OVERHEAD_BYTES;
        }
    }

    private final long capacityBytes;
    private final ConcurrentHashMap<Integer, Frame> frames = new ConcurrentHashMap<>();
    private final ArrayDeque<Frame> probation = new ArrayDeque<>();
    private final ArrayDeque<Frame> main = new ArrayDeque<>();
    private final LinkedHashSet<Integer> evicted = new LinkedHashSet<>();
    private long probationBytes;
    private volatile long bytes;

    PageCache(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    long bytes() {
        return bytes;
    }

    /** Returns a cached node and records the use, or returns null. */
    @Nullable
    PageNode get(int page) {
        Frame frame = frames.get(page);
        if (frame == null) {
            return null;
        }
        if (!frame.isReferenced) {
            frame.isReferenced = true;
        }
        return frame.node;
    }

    /** Returns a cached node without recording a use, or returns null. */
    @Nullable
    PageNode peek(int page) {
        Frame frame = frames.get(page);
        return frame == null ? null : frame.node;
    }

    /** Returns whether a node is cached and was used after it was added. */
    boolean isHot(int page) {
        Frame frame = frames.get(page);
        return frame != null && frame.isReferenced;
    }

    /** Adds a node that was read. A full cache only remembers a leaf's page at first, and takes it the second time. */
    synchronized void offer(int page, PageNode node) {
        if (node.isLeaf() && bytes + node.bytes().length + OVERHEAD_BYTES > capacityBytes && !evicted.contains(page)) {
            remember(page);
        } else {
            add(page, node);
        }
    }

    private void remember(int page) {
        evicted.add(page);
        while (evicted.size() > frames.size()) {
            evicted.removeFirst();
        }
    }

    synchronized void add(int page, PageNode node) {
        var frame = new Frame(page, node);
        if (frame.bytes() > capacityBytes / MAX_NODE_DIVISOR || frames.putIfAbsent(page, frame) != null) {
            return;
        }
        if (evicted.remove(page) || !node.isLeaf()) {
            main.add(frame);
        } else {
            probation.add(frame);
            probationBytes += frame.bytes();
        }
        long total = bytes + frame.bytes();
        while (total > capacityBytes) {
            total -= evictStep();
        }
        bytes = total;
    }

    /** Examines the oldest node of one queue, and returns the bytes freed. */
    private long evictStep() {
        boolean isOnProbation = main.isEmpty() || probationBytes > capacityBytes / PROBATION_DIVISOR;
        Frame frame = isOnProbation ? probation.remove() : main.remove();
        probationBytes -= isOnProbation ? frame.bytes() : 0;
        if (frame.isReferenced) {
            frame.isReferenced = false;
            main.add(frame);
            return 0;
        }
        frames.remove(frame.page);
        if (isOnProbation) {
            remember(frame.page);
        }
        return frame.bytes();
    }

    /** Drops all nodes whose page is not in a set. Must be called before any other page is overwritten. */
    synchronized void retainAll(BitSet pages) {
        long freedOnProbation = drop(probation, pages);
        probationBytes -= freedOnProbation;
        long total = bytes - freedOnProbation - drop(main, pages);
        bytes = total;
    }

    private long drop(ArrayDeque<Frame> queue, BitSet retained) {
        long freed = 0;
        for (int left = queue.size(); left > 0; left--) {
            Frame frame = queue.remove();
            if (retained.get(frame.page)) {
                queue.add(frame);
            } else {
                frames.remove(frame.page);
                freed += frame.bytes();
            }
        }
        return freed;
    }
}
