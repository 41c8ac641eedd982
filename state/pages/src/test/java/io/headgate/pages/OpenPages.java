package io.headgate.pages;

import static io.headgate.pages.ModelEntry.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.disk.DiskFile;
import io.headgate.pages.PageFile.CommitResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A page file and its newest snapshot, on a disk whose syncs complete at once. */
final class OpenPages {
    private static final int MAX_SHRINK_ROUNDS = 20;

    final DiskFile disk;
    PageFile file;
    PageSnapshot current;
    byte[] metadata = {};

    OpenPages(PageSettings settings) {
        this(new MemoryFile(), settings);
    }

    OpenPages(DiskFile disk, PageSettings settings) {
        this.disk = disk;
        PageFile.Opened opened = disk.size() == 0
                ? PageFile.create(disk, settings)
                : PageFile.open(disk, settings).orElseThrow();
        file = opened.file();
        current = opened.snapshot();
    }

    /** Returns a key of 16 bytes; keys sort by their number. */
    static byte[] key(int number) {
        return bytes("/keys/" + (1_000_000_000 + number));
    }

    PageReader reader() {
        return current.reader(PageAccess.BLOCKING);
    }

    void edit(Consumer<PageEditor> changes) {
        try (PageEditor editor = current.edit(PageAccess.BLOCKING)) {
            changes.accept(editor);
            replace(editor.snapshot());
        }
    }

    /** Stores uncounted values for the keys {@code from..to-1} in tree 0. */
    void put(int from, int to, int valueBytes) {
        edit(editor -> {
            for (int number = from; number < to; number++) {
                editor.put(0, TreeEntry.of(key(number), new byte[valueBytes]));
            }
        });
    }

    void delete(int from, int to) {
        edit(editor -> {
            for (int number = from; number < to; number++) {
                editor.delete(0, key(number));
            }
        });
    }

    void replace(PageSnapshot next) {
        current.close();
        current = next;
    }

    /** Merges, commits and trims. */
    void checkpoint() {
        replace(current.merge());
        assertThat(commit(current)).isEqualTo(CommitResult.DURABLE);
        file.trim(current);
    }

    CommitResult commit(PageSnapshot merged) {
        List<CommitResult> results = new ArrayList<>();
        file.commit(merged, metadata, DiskWorker.INLINE, results::add);
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    /** Runs checkpoints for as long as the file can shrink, which must end. */
    void shrink() {
        for (int round = 0; file.canShrink(); round++) {
            assertThat(round).as("rounds of shrinking").isLessThan(MAX_SHRINK_ROUNDS);
            checkpoint();
        }
    }

    /** Opens the last commit with an empty cache. */
    void reopen() {
        file.close();
        PageFile.Opened opened = PageFile.open(disk, file.settings()).orElseThrow();
        file = opened.file();
        replace(opened.snapshot());
        file.confirm(result -> assertThat(result).isEqualTo(CommitResult.DURABLE));
    }

    PageVerifier.Findings verify() {
        return PageVerifier.verify(disk, _ -> {}).orElseThrow();
    }

    /** Returns the number of nodes that an action reads from the disk. */
    long readsOf(Runnable action) {
        long before = file.statistics().nodeReads();
        action.run();
        return file.statistics().nodeReads() - before;
    }
}
