package io.headgate.pages;

import io.headgate.disk.DiskFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the last commit of a page file without changing it: both root blocks, every checksum, the order of keys, the
 * summaries in branches, and that the bitmap lists exactly the pages in use.
 */
public final class PageVerifier {
    /** A badly damaged file would otherwise produce a line for each page. */
    private static final int MAX_PROBLEMS = 100;

    /**
     * The result of a check.
     *
     * @param entries the entries that were read
     * @param problems empty if the file is intact
     */
    public record Findings(long entries, List<Problem> problems) {}

    /** A damaged page, or the first page of a damaged node. */
    public record Problem(int page, String text) {
        public long offset() {
            return (long) page * PageExtent.PAGE_BYTES;
        }

        /** Returns whether the page is a root block, of which a file with findings has an intact copy. */
        public boolean hasIntactCopy() {
            return page < RootBlock.COPIES;
        }

        @Override
        public String toString() {
            return "page " + page + " (offset " + offset() + "): " + text;
        }
    }

    private final PageStorage storage;
    private final LongConsumer progress;
    private final BitSet reached = new BitSet();
    private final List<Problem> problems = new ArrayList<>();
    private long entries;
    private long bytes;

    private PageVerifier(DiskFile file, LongConsumer progress) {
        this.storage = new PageStorage(file, new PageSettings(/* cacheBytes= */ 0, /* bufferBytes= */ 1));
        this.progress = progress;
    }

    /**
     * Checks a file.
     *
     * @param progress receives the number of bytes read so far
     * @return empty if the file has no intact root block
     */
    public static Optional<Findings> verify(DiskFile file, LongConsumer progress) {
        return Optional.ofNullable(RootBlock.newest(file)).map(root -> {
            var verifier = new PageVerifier(file, progress);
            verifier.verifyCommit(root);
            for (int copy = 0; copy < RootBlock.COPIES; copy++) {
                if (RootBlock.read(file, copy) == null) {
                    verifier.report(copy, "the root block is damaged; its other copy is intact");
                }
            }
            return new Findings(verifier.entries, List.copyOf(verifier.problems));
        });
    }

    private void verifyCommit(RootBlock root) {
        CommitManifest manifest;
        try {
            manifest = CommitManifest.read(storage, root);
        } catch (DamagedPageException e) {
            problems.add(e.toProblem());
            return;
        }
        reached.set(0, RootBlock.COPIES);
        for (ChildPointer tree : manifest.roots) {
            if (tree != null) {
                verifyNode(tree, /* level= */ -1, /* stamp= */ -1, new byte[0], null);
            }
        }
        reached.xor(manifest.pages);
        if (problems.isEmpty() && !reached.isEmpty()) {
            report(reached.nextSetBit(0), "the bitmap of used pages disagrees with the trees");
        }
    }

    /** The level and the stamp are -1 for a root, which has no parent to record them. */
    private void verifyNode(ChildPointer pointer, int level, long stamp, byte[] from, byte @Nullable [] to) {
        PageNode node = read(pointer.extent());
        if (node == null) {
            return;
        }
        long count = 0;
        long highestStamp = 0;
        int highestPage = pointer.extent().lastPage();
        boolean isOrdered = Arrays.compareUnsigned(from, node.entry(0).key()) <= 0;
        for (int i = 0; i < node.size(); i++) {
            byte[] key = node.entry(i).key();
            byte[] end = i + 1 < node.size() ? node.entry(i + 1).key() : to;
            isOrdered &= end == null || Arrays.compareUnsigned(key, end) < 0;
            count += node.count(i);
            highestStamp = Math.max(highestStamp, node.stamp(i));
            if (!node.isLeaf()) {
                highestPage = Math.max(highestPage, node.pointer(i).highestPage());
                verifyNode(node.pointer(i), node.level() - 1, node.stamp(i), key, end);
            }
        }
        entries += node.isLeaf() ? node.size() : 0;
        boolean fitsParent = level < 0 || (level == node.level() && stamp == highestStamp);
        if (!isOrdered) {
            report(pointer.extent().firstPage(), "keys are out of order");
        } else if (!fitsParent || count != pointer.count() || highestPage != pointer.highestPage()) {
            report(pointer.extent().firstPage(), "the node disagrees with its parent's summary");
        }
    }

    private @Nullable PageNode read(PageExtent extent) {
        for (int run = 0; run < extent.runs(); run++) {
            if (!reached.get(extent.start(run), extent.start(run) + extent.pages(run))
                    .isEmpty()) {
                report(extent.start(run), "used by two nodes");
                return null;
            }
        }
        extent.mark(reached, /* isUsed= */ true);
        bytes += extent.length();
        progress.accept(bytes);
        try {
            return problems.size() < MAX_PROBLEMS ? storage.loadOnce(extent) : null;
        } catch (DamagedPageException e) {
            problems.add(e.toProblem());
            return null;
        }
    }

    private void report(int page, String problem) {
        problems.add(new Problem(page, problem));
    }
}
