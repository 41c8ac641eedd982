package io.headgate.pages;

import java.util.ArrayList;
import java.util.List;

/**
 * Divides a run of cells into nodes. A node takes one page, unless its cells would leave more than an eighth of that
 * empty; it then grows by overflow pages until they fit better. For example, cells of 300 bytes go 13 to a page, and
 * cells of 1,050 bytes 7 to two pages.
 */
final class NodePacking {
    /** A larger node has a single entry, or two children. */
    private static final int MAX_NODE_BYTES = 8 * PageExtent.PAGE_BYTES;

    private static final int WASTE_DIVISOR = 8;

    private NodePacking() {}

    /** Returns the end index of each node. All nodes but the last are full. */
    static List<Integer> ends(List<TreeEntry> cells, int level) {
        List<Integer> ends = new ArrayList<>();
        for (int start = 0; start < cells.size(); start = ends.getLast()) {
            ends.add(end(cells, start, /* minCells= */ level == 0 ? 1 : 2));
        }
        return ends;
    }

    private static int end(List<TreeEntry> cells, int start, int minCells) {
        byte[] first = cells.get(start).key();
        long uncompressed = PageNode.HEADER_BYTES;
        long bytes = 0;
        for (int end = start; end < cells.size(); end++) {
            TreeEntry cell = cells.get(end);
            uncompressed += PageNode.cellBytes(cell, /* prefix= */ 0);
            long grown = uncompressed - (long) (end - start) * PageNode.commonPrefix(first, cell.key());
            long capacity = (long) PageExtent.pagesFor(bytes) * PageExtent.PAGE_BYTES;
            boolean isFull = bytes >= capacity - capacity / WASTE_DIVISOR || grown > MAX_NODE_BYTES;
            if (end - start >= minCells && grown > capacity && isFull) {
                return end;
            }
            bytes = grown;
        }
        return cells.size();
    }

    /** Gives the last two nodes equally many cells, which leaves room for insertions in both. */
    static void balanceLast(List<Integer> ends, int level) {
        int nodes = ends.size();
        if (nodes < 2) {
            return;
        }
        int start = nodes == 2 ? 0 : ends.get(nodes - 3);
        int middle = Math.max(start + (level == 0 ? 1 : 2), (start + ends.getLast() + 1) / 2);
        ends.set(nodes - 2, Math.min(middle, ends.get(nodes - 2)));
    }
}
