package io.headgate.pages;

import static io.headgate.pages.OpenPages.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the disk reads of operations on a tree of three levels that is ten times as large as the cache. */
final class PageReadCostTest {
    private static final int KEYS = 10_000;
    private static final int HEIGHT = 3;

    private final OpenPages pages = new OpenPages(PageSettings.withCache(500_000));

    @BeforeEach
    void load() {
        pages.edit(editor -> {
            for (int number = 0; number < KEYS; number++) {
                long stamp = number % 4_000 == 1_000 ? 2 : 1;
                editor.put(0, TreeEntry.of(key(number), new byte[490], stamp, /* isCounted= */ true));
            }
        });
        pages.checkpoint();
        pages.reopen();
    }

    private long readWorkingSet() {
        return pages.readsOf(() -> {
            for (int number = 0; number < KEYS; number += 200) {
                assertThat(pages.reader().get(0, key(number))).isNotNull();
            }
        });
    }

    @Test
    void countReadsTwoPaths() {
        long reads = pages.readsOf(
                () -> assertThat(pages.reader().count(0, key(123), key(9_123))).isEqualTo(9_000));

        assertThat(reads).isEqualTo(2 * HEIGHT - 1);
    }

    @Test
    void stampedScanReadsOnePathPerMatch() {
        long reads =
                pages.readsOf(() -> assertThat(ModelEntry.all(pages.reader().scan(0, TreeScan.ALL.stampedAfter(1))))
                        .hasSize(3));

        assertThat(reads).isLessThanOrEqualTo(3 * HEIGHT);
    }

    @Test
    void cachedReadSucceedsAfterABlockingOne() {
        PageReader cached = pages.current.reader(PageAccess.CACHED);
        assertThatThrownBy(() -> cached.get(0, key(77))).isInstanceOf(PageMiss.class);

        assertThat(pages.readsOf(() -> pages.reader().get(0, key(77)))).isEqualTo(HEIGHT);

        assertThat(cached.get(0, key(77))).isNotNull();
    }

    @Test
    void scansDoNotEvictTheWorkingSet() {
        assertThat(readWorkingSet()).isPositive();
        assertThat(readWorkingSet()).isZero();

        for (int scan = 0; scan < 3; scan++) {
            assertThat(ModelEntry.all(pages.reader().scan(0, TreeScan.ALL))).hasSize(KEYS);
        }

        assertThat(readWorkingSet()).isZero();
    }

    @Test
    void rewrittenLeavesOfTheWorkingSetStayCached() {
        readWorkingSet();
        readWorkingSet();

        pages.put(KEYS, 2 * KEYS, 490);
        pages.edit(editor -> {
            TreeEntry changed = TreeEntry.of(key(200), new byte[490], 3, /* isCounted= */ true);
            editor.replace(0, editor.get(0, key(200)), changed);
        });
        pages.checkpoint();

        assertThat(readWorkingSet()).isZero();
    }
}
