package io.headgate.pages;

import static io.headgate.pages.ModelEntry.bytes;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pages.PageFile.CommitResult;
import io.headgate.property.Invariant;
import io.headgate.property.Precondition;
import io.headgate.property.Rule;
import io.headgate.property.TestCase;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares a page file with a {@link TreesModel}, for every order in which its API can be used. */
final class PageFileMachine {
    private record Version(PageSnapshot snapshot, TreesModel model) {}

    private record Merge(Version earlier, PageSnapshot merged) {}

    private final EntryShape shape;
    private final OpenPages pages;
    private final List<Version> retained = new ArrayList<>();

    /** Copied before each change, so that versions can share it. */
    private TreesModel model = new TreesModel();

    private @Nullable TreesModel committed;
    private @Nullable Merge merge;
    private long stamp;

    PageFileMachine(TestCase tc) {
        shape = tc.draw(enums(EntryShape.class), "shape");
        pages = new OpenPages(new PageSettings(
                tc.draw(sampledFrom(0L, 70_000L, 300_000L, 16L << 20), "cacheBytes"),
                tc.draw(sampledFrom(1L << 20, 60_000L, 8_000L), "bufferBytes")));
    }

    private static SplittableRandom random(TestCase tc) {
        return new SplittableRandom(tc.draw(longs(), "seed"));
    }

    private Version edited(TestCase tc, PageSnapshot base, TreesModel baseModel) {
        TreesModel changed = baseModel.copy();
        SplittableRandom random = random(tc);
        try (PageEditor editor = base.edit(PageAccess.BLOCKING)) {
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                shape.edit(editor, changed, ++stamp, random, editor::spillIfFull);
            }
            return new Version(editor.snapshot(), changed);
        }
    }

    private Version retainCurrent() {
        assertThat(pages.current.tryRetain()).isTrue();
        return new Version(pages.current, model);
    }

    @Rule
    void edit(TestCase tc) {
        Version next = edited(tc, pages.current, model);
        pages.replace(next.snapshot());
        model = next.model();
    }

    @Rule
    void editAndCheckpoint(TestCase tc) {
        edit(tc);
        checkpoint();
    }

    @Rule
    void abandonEdit(TestCase tc) {
        edited(tc, pages.current, model).snapshot().close();
    }

    @Rule
    void checkpoint() {
        if (merge == null) {
            startMerge();
        }
        finishMerge();
    }

    boolean isIdle() {
        return merge == null;
    }

    boolean isMerging() {
        return merge != null;
    }

    @Rule
    @Precondition("isIdle")
    void startMerge() {
        merge = new Merge(retainCurrent(), pages.current.merge());
    }

    @Rule
    @Precondition("isMerging")
    void finishMerge() {
        if (merge instanceof Merge(Version earlier, PageSnapshot merged)) {
            merge = null;
            pages.replace(pages.current.rebase(earlier.snapshot(), merged));
            earlier.snapshot().close();
            assertThat(pages.commit(merged)).isEqualTo(CommitResult.DURABLE);
            merged.close();
            committed = earlier.model();
            pages.file.trim(pages.current);
            assertThat(pages.verify()).isEqualTo(new PageVerifier.Findings(committed.size(), List.of()));
        }
    }

    @Rule
    @Precondition("isIdle")
    void shrink() {
        checkpoint();
        pages.shrink();
    }

    @Rule
    void retain() {
        retained.add(retainCurrent());
    }

    boolean hasRetained() {
        return !retained.isEmpty();
    }

    @Rule
    @Precondition("hasRetained")
    void forkRetained(TestCase tc) {
        Version base = retained.get(tc.draw(integers(0, retained.size() - 1)));
        Version fork = edited(tc, base.snapshot(), base.model());
        retained.add(new Version(fork.snapshot().merge(), fork.model()));
        fork.snapshot().close();
    }

    @Rule
    @Precondition("hasRetained")
    void release(TestCase tc) {
        close(retained.remove((int) tc.draw(integers(0, retained.size() - 1))));
    }

    private static void close(Version version) {
        version.model().assertMatches(version.snapshot());
        version.snapshot().close();
    }

    boolean canReopen() {
        return committed != null && merge == null;
    }

    @Rule
    @Precondition("canReopen")
    void reopen() {
        retained.forEach(PageFileMachine::close);
        retained.clear();
        pages.reopen();
        model = committed == null ? model : committed;
    }

    @Rule
    void copyByStream(TestCase tc) {
        var copy = new OpenPages(pages.file.settings());
        var stream = new EntryStream(pages.current);
        int partBytes = tc.draw(sampledFrom(1, 5_000, 1 << 20));
        copy.edit(editor -> {
            while (stream.hasMore()) {
                EntryStream.load(ByteBuffer.wrap(stream.next(partBytes)), editor);
                editor.spillIfFull();
            }
        });
        model.assertMatches(copy.current);
    }

    @Rule
    void read(TestCase tc) {
        SplittableRandom random = random(tc);
        for (int i = 0; i < 8; i++) {
            String key = shape.key(random.nextInt(shape.keys));
            Optional<TreeEntry> found = query(reader -> Optional.ofNullable(reader.get(0, bytes(key))));
            assertThat(found.map(ModelEntry::of).orElse(null))
                    .isEqualTo(model.tree(0).get(key));
            readRange(bound(random), bound(random), random.nextLong(stamp + 1));
        }
    }

    private @Nullable String bound(SplittableRandom random) {
        String key = shape.key(random.nextInt(shape.keys));
        return switch (random.nextInt(6)) {
            case 0 -> null;
            case 1 -> key + "\0";
            case 2 -> key.substring(0, random.nextInt(key.length() + 1));
            default -> key;
        };
    }

    private void readRange(@Nullable String from, @Nullable String to, long afterStamp) {
        List<ModelEntry> range = model.tree(0).values().stream()
                .filter(entry -> from == null || entry.key().compareTo(from) >= 0)
                .filter(entry -> to == null || entry.key().compareTo(to) < 0)
                .toList();
        byte[] low = from == null ? null : bytes(from);
        byte[] high = to == null ? null : bytes(to);
        long count = query(reader -> reader.count(0, low, high));
        assertThat(count).isEqualTo(range.stream().filter(ModelEntry::isCounted).count());
        assertScans(TreeScan.of(low, high), range);
        assertScans(
                TreeScan.of(low, high).stampedAfter(afterStamp),
                range.stream().filter(entry -> entry.stamp() > afterStamp).toList());
    }

    private void assertScans(TreeScan scan, List<ModelEntry> expected) {
        List<ModelEntry> ascending = query(reader -> ModelEntry.all(reader.scan(0, scan)));
        List<ModelEntry> descending = query(reader -> ModelEntry.all(reader.scan(0, scan.descending())));
        assertThat(ascending).isEqualTo(expected);
        assertThat(descending).isEqualTo(expected.reversed());
    }

    /** Reads as an event loop does: from the cache, which must not touch the disk, and again after a miss. */
    private <T> T query(Function<PageReader, T> read) {
        List<T> result = new ArrayList<>();
        long reads = pages.readsOf(() -> {
            try {
                result.add(read.apply(pages.current.reader(PageAccess.CACHED)));
            } catch (PageMiss _) {
                result.clear();
            }
        });
        assertThat(reads).isZero();
        return result.isEmpty() ? read.apply(pages.reader()) : result.getFirst();
    }

    @Invariant
    void contentsMatchTheModel() {
        model.assertMatches(pages.current);
    }

    @Invariant
    void cacheIsWithinItsLimit() {
        assertThat(pages.file.statistics().cachedBytes())
                .isBetween(0L, pages.file.settings().cacheBytes());
    }

    /** Checks the remaining snapshots, and that deleting everything returns the space. */
    void finish() {
        checkpoint();
        retained.forEach(PageFileMachine::close);
        TreesModel emptied = model.copy();
        pages.edit(editor -> {
            for (int tree = 0; tree < PageFile.TREES; tree++) {
                for (String key : model.tree(tree).keySet()) {
                    emptied.delete(editor, tree, key);
                }
            }
        });
        pages.checkpoint();
        pages.shrink();
        assertThat(pages.file.statistics().usedBytes()).isEqualTo(RootBlock.BYTES);
        assertThat(pages.disk.size()).isLessThan(300_000);
    }
}
