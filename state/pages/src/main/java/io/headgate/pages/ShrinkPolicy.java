package io.headgate.pages;

import java.util.BitSet;

/**
 * Decides when a file gives space back. Free pages are kept as long as recent merges need them, since a copy-on-write
 * merge cannot reuse the pages that it replaces. Beyond that, each merge moves some nodes from the end of the file
 * into free pages, and the file is truncated.
 */
final class ShrinkPolicy {
    /** The most pages that one merge moves: 16 MiB. */
    private static final int MAX_MOVED_PAGES = 4096;

    /** Free pages that are never worth returning: 256 KiB, or this fraction of the used ones. */
    private static final int MIN_SLACK_PAGES = 64;

    private static final int SLACK_DIVISOR = 16;

    private ShrinkPolicy() {}

    /**
     * Returns the number of free pages that a file keeps.
     *
     * @param recentPages the pages that a merge of recent changes writes; 0 for an idle file
     */
    static int slackPages(int usedPages, int recentPages) {
        return Math.max(MIN_SLACK_PAGES, usedPages / SLACK_DIVISOR) + 3 * recentPages;
    }

    /**
     * Returns the page from which a merge moves nodes; {@link Integer#MAX_VALUE} if it moves none.
     *
     * @param used the pages of the generation that is merged
     * @param reserved the pages of all generations. Nothing is gained while another one retains the free space
     */
    static int pageLimit(BitSet used, BitSet reserved, int recentPages) {
        int reservedPages = reserved.cardinality();
        int slack = slackPages(reservedPages, recentPages);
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
}
