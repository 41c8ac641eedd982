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
    static final int MAX_NODE_BYTES = 8 * PageExtent.PAGE_BYTES;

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
            boolean isFull = bytes >= capacity - capacity / WASTE_DIVISOR && grown > capacity;
            if (end - start >= minCells && (isFull || grown > MAX_NODE_BYTES)) {
                return end;
            }
            bytes = grown;
        }
        return cells.size();
    }

    /**
     * Joins the last two nodes if that saves a page. Otherwise makes their sizes as similar as is possible without
     * another page, which leaves room for insertions in both.
     */
    static void balanceLast(List<TreeEntry> cells, List<Integer> ends, int level) {
        int nodes = ends.size();
        if (nodes < 2) {
            return;
        }
        int start = nodes == 2 ? 0 : ends.get(nodes - 3);
        List<TreeEntry> both = cells.subList(start, ends.getLast());
        int boundary = ends.get(nodes - 2) - start;
        int splitPages = pages(both, boundary);
        int joinedBytes = PageNode.length(both);
        if (joinedBytes <= MAX_NODE_BYTES && PageExtent.pagesFor(joinedBytes) < splitPages) {
            ends.remove(/* index */ nodes - 2);
            return;
        }
        int prefix = PageNode.commonPrefix(both.getFirst().key(), both.getLast().key());
        long excess = 0;
        for (int i = 0; i < both.size(); i++) {
            long bytes = PageNode.cellBytes(both.get(i), prefix);
            excess += i < boundary ? bytes : -bytes;
        }
        int middle = boundary;
        while (middle > (level == 0 ? 1 : 2) && excess > PageNode.cellBytes(both.get(middle - 1), prefix)) {
            excess -= 2L * PageNode.cellBytes(both.get(--middle), prefix);
        }
        while (pages(both, middle) > splitPages) {
            middle++;
        }
        ends.set(nodes - 2, start + middle);
    }

    /** Returns the pages of two nodes that divide these cells at an index. */
    private static int pages(List<TreeEntry> cells, int boundary) {
        return PageExtent.pagesFor(PageNode.length(cells.subList(0, boundary)))
                + PageExtent.pagesFor(PageNode.length(cells.subList(boundary, cells.size())));
    }
}
