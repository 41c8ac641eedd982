package io.headgate.pages;

import java.util.BitSet;

/**
 * Decides when a file gives space back. Free pages are kept as long as recent merges need them, since a copy-on-write
 * merge cannot reuse the pages that it replaces. Beyond that, each merge moves some nodes from the end of the file
 * into free pages, and the file is truncated. Guarded by its monitor.
 *
 * <p>In all methods, {@code reserved} is the set of the pages of all generations.
 */
final class ShrinkPolicy {
    /** The most pages that one merge moves: 16 MiB. */
    private static final int MAX_MOVED_PAGES = 4096;

    /** Free pages that are never worth returning: 256 KiB, or this fraction of the used ones. */
    private static final int MIN_SLACK_PAGES = 64;

    private static final int SLACK_DIVISOR = 16;

    /** A file under load keeps room for this many merges. */
    private static final int RECENT_MERGES = 3;

    /** The pages that the last merge wrote for its changes; 0 if it had none. */
    private int recentPages;

    /**
     * The free pages with which moving nodes last failed to shorten the file, for example because its last node is
     * larger. Without this limit, such a node would move back and forth forever.
     */
    private int insufficientPages;

    /** The end of the newest trees, as of the last trim. */
    private int treesEnd;

    /** The end of the last commit, less the size of its manifest, which the next commit needs room for. */
    private int commitEnd;

    /**
     * Returns the page from which a merge moves nodes; {@link Integer#MAX_VALUE} if it moves none.
     *
     * @param used the pages of the generation that is merged
     */
    synchronized int pageLimit(BitSet used, BitSet reserved, boolean hasChanges) {
        int reservedPages = reserved.cardinality();
        int slack = idleSlack(reservedPages) + (hasChanges ? RECENT_MERGES * recentPages : 0);
        if (used.length() <= reservedPages + slack) {
            return Integer.MAX_VALUE;
        }
        // Half of the slack, so that the next few changes do not start another round.
        int target = reservedPages + slack / 2;
        int limit = used.length();
        for (int moved = 0; moved < MAX_MOVED_PAGES && limit > target; moved++) {
            limit = used.previousSetBit(limit - 1);
        }
        return Math.max(limit, target);
    }

    /** Records a merge of changes, which turned the pages {@code before} into {@code after}. */
    synchronized void mergedChanges(BitSet before, BitSet after, int pageLimit, int writtenPages) {
        int moved = before.get(pageLimit, Integer.MAX_VALUE).cardinality();
        recentPages = Math.max(0, writtenPages - moved);
        if (after.cardinality() < before.cardinality()) {
            insufficientPages = 0;
        }
    }

    /** Records a merge without changes. */
    synchronized void mergedNothing(BitSet before, BitSet after, int pageLimit, BitSet reserved) {
        recentPages = 0;
        if (pageLimit < before.length() && after.length() >= before.length()) {
            insufficientPages = before.length() - reserved.cardinality();
        }
    }

    synchronized void treesAre(BitSet used) {
        treesEnd = used.length();
    }

    synchronized void committed(BitSet trees, BitSet withManifest) {
        commitEnd = withManifest.length() - (withManifest.cardinality() - trees.cardinality());
    }

    /** Returns the number of pages to which the file may be truncated. */
    synchronized long keptPages(BitSet reserved) {
        return Math.max(reserved.length(), reserved.cardinality() + (long) RECENT_MERGES * recentPages);
    }

    /** Returns whether a merge without changes, a commit and a trim would bring the file closer to its final size. */
    synchronized boolean canShrink(int filePages, BitSet reserved) {
        int reservedPages = reserved.cardinality();
        int allowed = reservedPages + idleSlack(reservedPages);
        return filePages > Math.max(allowed, reserved.length()) || Math.max(treesEnd, commitEnd) > allowed;
    }

    private int idleSlack(int reservedPages) {
        return Math.max(Math.max(MIN_SLACK_PAGES, reservedPages / SLACK_DIVISOR), insufficientPages);
    }
}
