package io.headgate.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pages.PageFile.CommitResult;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One thread edits and commits, while others merge, trim and read. */
final class PageFileConcurrencyTest {
    private static final int COMMITS = 60;
    private static final int READERS = 2;

    private record Version(PageSnapshot snapshot, TreesModel model) {}

    private final OpenPages pages =
            new OpenPages(new PageSettings(/* cacheBytes= */ 80_000, /* bufferBytes= */ 50_000));
    private final SplittableRandom random = new SplittableRandom(1);
    private volatile Version published = new Version(pages.current, new TreesModel());
    private volatile boolean isDone;
    private long stamp;

    @Test
    @Timeout(120)
    void readersSeeConsistentSnapshotsWhilePagesAreReused() throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newFixedThreadPool(READERS + 2)) {
            List<Future<?>> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                readers.add(threads.submit(this::read));
            }
            try {
                for (int i = 0; i < COMMITS; i++) {
                    editAndCommit(threads);
                }
            } finally {
                isDone = true;
            }
            for (Future<?> reader : readers) {
                reader.get();
            }
        }
        assertThat(pages.verify().problems()).isEmpty();
        assertThat(pages.file.statistics().writtenBytes()).isGreaterThan(5 * pages.disk.size());
    }

    private void editAndCommit(ExecutorService threads) throws InterruptedException, ExecutionException {
        PageSnapshot earlier = published.snapshot();
        assertThat(earlier.tryRetain()).isTrue();
        Future<PageSnapshot> merging = threads.submit(earlier::merge);
        edit();
        try (earlier;
                PageSnapshot merged = merging.get()) {
            publish(published.snapshot().rebase(earlier, merged), published.model());
            Future<?> trimming = threads.submit(() -> pages.file.trim(merged));
            assertThat(pages.commit(merged)).isEqualTo(CommitResult.DURABLE);
            edit();
            trimming.get();
        }
    }

    private void edit() {
        TreesModel model = published.model().copy();
        try (PageEditor editor = published.snapshot().edit(PageAccess.BLOCKING)) {
            EntryShape.TYPICAL.edit(editor, model, ++stamp, random, editor::spillIfFull);
            publish(editor.snapshot(), model);
        }
    }

    private void publish(PageSnapshot snapshot, TreesModel model) {
        PageSnapshot old = published.snapshot();
        published = new Version(snapshot, model);
        old.close();
    }

    private void read() {
        while (!isDone) {
            Version version = published;
            if (version.snapshot().tryRetain()) {
                try (PageSnapshot snapshot = version.snapshot()) {
                    version.model().assertMatches(snapshot);
                }
            }
        }
    }
}
