package io.headgate.cache.purge;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PurgeLogTest {
    private static final List<String> URLS =
            List.of("a/", "a/x", "a/x?p=1", "a/x?p=2", "a/xy", "a/x/y", "a/y?p=1", "b/x", "ab/x");
    private static final List<String> TAGS = List.of("one", "two", "größe");

    private record Entry(String url, String tag, long sequence, int purgesBefore) {
        boolean isCoveredBy(Purge purge) {
            return switch (purge) {
                case Purge.Url(String given)
                when given.contains("?") -> given.equals(url) || given.startsWith(url + "?");
                case Purge.Url(String given) -> url.equals(given) || url.startsWith(given + "?");
                case Purge.Prefix(String prefix) -> url.startsWith(prefix);
                case Purge.Tag(String given) -> given.equals(tag);
                case Purge.All() -> true;
                case Purge.Since(long from) -> sequence >= from;
            };
        }
    }

    @HegelTest
    void itPurgesWhatAListOfAllPurgesDoesAndMoreOnlyAtItsBound(TestCase tc) {
        int maxMarks = tc.draw(sampledFrom(List.of(4, PurgeLog.MAX_MARKS)), "bound");
        var log = new PurgeLog(/* epoch= */ 7, maxMarks);
        List<Purge> purges = new ArrayList<>();
        List<Entry> entries = new ArrayList<>();
        for (int step = tc.draw(integers(1, 16), "steps"); step > 0; step--) {
            for (String url : URLS) {
                entries.add(new Entry(url, TAGS.get(entries.size() % TAGS.size()), log.sequence(), purges.size()));
            }
            String url = tc.draw(sampledFrom(URLS), "url");
            Purge purge = switch (tc.draw(integers(0, 9), "kind")) {
                case 0, 1, 2, 3 -> new Purge.Url(url);
                case 4, 5 -> new Purge.Prefix(url);
                case 6, 7 -> new Purge.Tag(tc.draw(sampledFrom(TAGS), "tag"));
                case 8 -> new Purge.Since(tc.draw(integers(0, purges.size()), "since"));
                default -> new Purge.All();
            };
            log.add(purge);
            purges.add(purge);
        }
        var restored = new PurgeLog(log.epoch(), maxMarks);
        restored.apply(log.snapshot());

        assertThat(log.snapshot().marks()).hasSizeLessThanOrEqualTo(maxMarks);
        for (Entry entry : entries) {
            boolean isCovered = purges.stream().skip(entry.purgesBefore()).anyMatch(entry::isCoveredBy);
            if (isCovered || maxMarks == PurgeLog.MAX_MARKS) {
                assertThat(List.of(log, restored))
                        .as("%s", entry)
                        .allMatch(each ->
                                each.isPurged(entry.url(), List.of(entry.tag()), entry.sequence()) == isCovered);
            }
        }
        assertThat(URLS).noneMatch(url -> log.isPurged(url, TAGS, log.sequence()));
    }

    private static List<String> purgedBy(String url, String... stored) {
        var log = new PurgeLog();
        log.add(new Purge.Url(url));
        return List.of(stored).stream()
                .filter(each -> log.isPurged(each, List.of(), 0))
                .toList();
    }

    @Test
    void aQueryCoversItsParametersInAnyOrderAndWithoutThoseThatARouteIgnores() {
        String[] stored = {"h/a", "h/a?x=1", "h/a?y=2&x=1", "h/a?x=2", "h/a?x=1&z=3", "h/b?x=1"};

        assertThat(purgedBy("h/a?x=1&y=2&utm=n", stored)).containsExactly("h/a", "h/a?x=1", "h/a?y=2&x=1");
        assertThat(purgedBy("h/a?", stored)).containsExactly("h/a");
        assertThat(purgedBy("h/a", stored)).hasSize(5);
    }

    @Test
    void tagsIgnoreTheCaseOfAsciiLetters() {
        var log = new PurgeLog();
        log.add(new Purge.Tag("Product-1"));

        assertThat(log.isPurged("h/", List.of("other", "PRODUCT-1"), 0)).isTrue();
        assertThat(log.isPurged("h/", List.of("product-10"), 0)).isFalse();
    }

    @Test
    void manyRolledBackCandidatesStayPurged() {
        var log = new PurgeLog();
        List<Long> candidates = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            candidates.add(log.addAll(List.of()).sequence());
            log.add(new Purge.Since(candidates.getLast()));
        }

        assertThat(candidates).allMatch(sequence -> log.isPurged("h/", List.of(), sequence));
        assertThat(log.isPurged("h/", List.of(), 0)).isFalse();
        assertThat(log.snapshot().spans()).hasSizeLessThan(20);
    }

    @Test
    void aReaderThatHasSeenASequenceFindsItsPurgeWhileTheTableGrowsAndShrinks() {
        var log = new PurgeLog(/* epoch= */ 7, /* maxMarks= */ 256);
        var writer = CompletableFuture.runAsync(() -> {
            for (int i = 1; i <= 50_000; i++) {
                log.add(new Purge.Url("h/" + i));
            }
        });
        while (!writer.isDone()) {
            long seen = log.sequence();
            assertThat(seen == 0 || log.isPurged("h/" + seen, List.of(), seen - 1))
                    .isTrue();
        }
        writer.join();
    }
}
