package io.headgate.pages;

import static io.headgate.pages.OpenPages.key;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size of a page file, and the bytes written to it. */
final class PageSpaceTest {
    private static final int DATA_BYTES = 2 << 20;
    private static final int KEY_BYTES = 16;

    private final OpenPages pages = new OpenPages(PageSettings.withCache(1 << 20));

    private long usedBytes() {
        return pages.file.statistics().usedBytes();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_050, 2_100, 4_200, 40_000})
    void sequentialLoadFillsPages(int valueBytes) {
        int batch = DATA_BYTES / 20 / (KEY_BYTES + valueBytes);
        for (int i = 0; i < 20; i++) {
            pages.put(i * batch, (i + 1) * batch, valueBytes);
            pages.checkpoint();
        }

        assertThat(20.0 * batch * (KEY_BYTES + valueBytes) / usedBytes()).isGreaterThan(0.85);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_050, 2_100, 4_200})
    void randomLoadFillsTwoThirdsOfThePages(int valueBytes) {
        var random = new SplittableRandom(1);
        int batch = DATA_BYTES / 200 / (KEY_BYTES + valueBytes);
        for (int i = 0; i < 200; i++) {
            pages.edit(editor -> random.ints(batch, 0, 1_000_000_000)
                    .forEach(number -> editor.put(0, TreeEntry.of(key(number), new byte[valueBytes]))));
            pages.replace(pages.current.merge());
        }

        assertThat(200.0 * batch * (KEY_BYTES + valueBytes) / usedBytes()).isGreaterThan(0.66);
    }

    @Test
    void overwritingReusesPages() {
        for (int round = 0; round < 20; round++) {
            pages.put(0, 2_000, 200);
            pages.checkpoint();

            assertThat(pages.disk.size()).isLessThan(2 * usedBytes() + 30_000);
        }
    }

    @Test
    void openSnapshotRetainsOnlyItsOwnPages() {
        pages.put(0, 4_000, 200);
        pages.checkpoint();
        PageSnapshot pinned = pages.current.merge();
        for (int round = 0; round < 10; round++) {
            pages.put(0, 4_000, 201);
            pages.checkpoint();

            assertThat(pages.disk.size()).isLessThan(3 * usedBytes() + 30_000);
        }
        pages.shrink();
        assertThat(ModelEntry.all(pinned.reader(PageAccess.BLOCKING).scan(0, TreeScan.ALL)))
                .hasSize(4_000)
                .allMatch(entry -> entry.value().length() == 200);

        pinned.close();
        pages.shrink();

        assertThat(pages.disk.size()).isLessThan(usedBytes() + 300_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600_000})
    void fileShrinksAfterItsStartIsDeleted(int metadataBytes) {
        pages.metadata = new byte[metadataBytes];
        pages.put(0, 24_000, 1_000);
        pages.checkpoint();
        pages.delete(0, 22_000);
        pages.checkpoint();
        assertThat(pages.file.canShrink()).isTrue();

        pages.shrink();

        assertThat(pages.disk.size()).isLessThan(2_600_000 + 2L * metadataBytes);
        assertThat(pages.verify().entries()).isEqualTo(2_000);
        assertThat(pages.verify().problems()).isEmpty();
    }

    @Test
    void fileShrinksUnderWriteLoad() {
        pages.put(0, 8_000, 1_000);
        pages.checkpoint();
        pages.delete(0, 7_000);

        for (int round = 0; round < 5; round++) {
            pages.put(7_000 + round, 7_001 + round, 1_000);
            pages.checkpoint();
        }

        assertThat(pages.disk.size()).isLessThan(1_600_000);
    }

    @Test
    void scatteredDeletesLeaveFullPages() {
        pages.put(0, 20_000, 100);
        pages.checkpoint();
        long full = usedBytes();

        pages.edit(editor -> {
            for (int number = 0; number < 20_000; number++) {
                if (number % 10 != 0) {
                    editor.delete(0, key(number));
                }
            }
        });
        pages.checkpoint();

        assertThat(usedBytes()).isLessThan(full / 8);
    }

    @Test
    void shrinkingEndsWhenTheLastNodeIsLargerThanTheFreeSpace() {
        pages.put(0, 1, 500_000);
        pages.put(1, 2, 2_000_000);
        pages.checkpoint();
        pages.delete(0, 1);
        pages.checkpoint();

        pages.shrink();

        assertThat(pages.disk.size()).isLessThan(2_600_000);
    }

    @Test
    void changingASmallEntryDoesNotRewriteItsLargeNeighbours() {
        pages.put(0, 100, 10);
        pages.put(40, 41, 1_000_000);
        pages.put(42, 43, 1_000_000);
        pages.checkpoint();
        long before = pages.file.statistics().writtenBytes();

        pages.put(39, 40, 11);
        pages.put(41, 42, 11);
        pages.put(43, 44, 11);
        pages.checkpoint();

        assertThat(pages.file.statistics().writtenBytes() - before).isLessThan(40_000);
    }
}
