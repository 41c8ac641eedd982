package io.headgate.fleet.config;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.Json;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository.Difference;
import io.headgate.fleet.config.ConfigRepository.WatchUpdate;
import io.headgate.fleet.config.ConfigRevision.ObjectRef;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.MemberStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ConfigRepositoryTest {
    /**
     * With these a handful of objects is too many for a list in each revision, for one transaction, and for one value.
     */
    private static final RevisionLimits LITTLE = new RevisionLimits(
            /* kept= */ 6,
            /* forgottenAtOnce= */ 3,
            /* listed= */ 3,
            /* ownBytes= */ 700,
            /* partBytes= */ 200,
            /* writes= */ 4);

    private static final Bytes OLDER_NODE = Bytes.of("/headgate/node/older");

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private static ConfigObjectId pool(int number) {
        return new ConfigObjectId("pools", "p" + number);
    }

    private static ConfigRevision write(
            ConfigRepository shared, Map<ConfigObjectId, String> texts, Set<ConfigObjectId> gone) {
        return shared.commit("now", "me", "why", _ -> new Difference(new TreeMap<>(texts), gone));
    }

    private static Map<ConfigObjectId, String> texts(ConfigRepository shared, ConfigRevision revision) {
        return shared.texts(revision, revision.ids());
    }

    /** What a release writes that has the list of all objects in each revision. */
    private void writeAsBefore(ConfigRevision newest, ConfigObjectId id, String text) {
        long number = newest.number() + 1;
        String batch = number + "-before";
        var objects = new TreeMap<>(newest.objects());
        objects.put(id.toString(), new ObjectRef(number, batch));
        var next = new ConfigRevision(number, batch, "now", "before", "", objects);
        store.put(ConfigStoreKeys.object(batch, id), Bytes.of(text));
        store.put(ConfigStoreKeys.revision(number), Bytes.of(Json.line(next)));
        store.put(ConfigStoreKeys.HEAD, Bytes.of(next.head()));
    }

    /** Whoever writes it, in whichever layout, and whoever dies meanwhile: each revision stays what it was. */
    @HegelTest(testCases = 50)
    void everyRevisionThatIsKeptIsWhatItWasMade(TestCase tc) {
        store.delete(KeyRange.ALL);
        var shared = new ConfigRepository(store, LITTLE);
        List<Map<ConfigObjectId, String>> made = new ArrayList<>(List.of(Map.of()));
        ConfigRevision known = ConfigRevision.NONE;
        for (int step : tc.draw(lists(integers(0, 9)).maxSize(40), "steps")) {
            Map<ConfigObjectId, String> now = new TreeMap<>(made.getLast());
            switch (step) {
                case 0 -> {
                    if (tc.draw(booleans(), "an older node is there")) {
                        store.put(OLDER_NODE, Bytes.of("{\"node\":\"older\"}"));
                    } else {
                        store.delete(KeyRange.of(OLDER_NODE));
                    }
                }
                case 1 -> {
                    ConfigRevision newest = shared.newest();
                    writeAsBefore(newest, pool(0), "before " + made.size());
                    now.put(pool(0), "before " + made.size());
                    made.add(now);
                }
                case 2 -> {
                    String lost = made.size() + "-lost";
                    new ObjectBatches(store, LITTLE)
                            .write(
                                    lost,
                                    Map.of(
                                            ConfigStoreKeys.object(lost, pool(1)),
                                            Bytes.of("a"),
                                            ConfigStoreKeys.list(lost, 0),
                                            Bytes.of("b")));
                }
                case 3 -> {
                    known = shared.at(new WatchUpdate(shared.head(), Map.of()), known);
                    assertThat(known).isEqualTo(shared.newest());
                }
                default -> {
                    Map<ConfigObjectId, String> written = new TreeMap<>();
                    for (int number : tc.draw(lists(integers(0, 12)).maxSize(step), "written")) {
                        written.put(pool(number), "text " + made.size());
                    }
                    Set<ConfigObjectId> gone = new HashSet<>();
                    for (int number : tc.draw(lists(integers(0, 12)).maxSize(3), "removed")) {
                        if (now.containsKey(pool(number)) && !written.containsKey(pool(number))) {
                            gone.add(pool(number));
                        }
                    }
                    ConfigRevision after = write(shared, written, gone);
                    now.putAll(written);
                    now.keySet().removeAll(gone);
                    if (!written.isEmpty() || !gone.isEmpty()) {
                        made.add(now);
                    }
                    shared.collectGarbage(after);
                }
            }
            int newest = made.size() - 1;
            for (int number = Math.max(0, newest - LITTLE.kept() + 1); number <= newest; number++) {
                ConfigRevision revision = shared.revision(number).orElseThrow();
                assertThat(texts(shared, revision)).as("revision %d", number).isEqualTo(made.get(number));
            }
        }
        checkNothingIsLeft(shared);
    }

    /** After some more changes the store has what its revisions name, and nothing else. */
    private void checkNothingIsLeft(ConfigRepository shared) {
        for (int i = 0; i < 3 * LITTLE.kept(); i++) {
            shared.collectGarbage(write(shared, Map.of(pool(0), "last " + i), Set.of()));
        }
        Set<Bytes> expected = new HashSet<>(Set.of(ConfigStoreKeys.HEAD));
        new RevisionReader(store).each(1, shared.newest().number(), stored -> {
            expected.add(ConfigStoreKeys.revision(stored.number()));
            expected.addAll(RevisionReader.listKeys(stored));
            shared.revision(stored.number())
                    .orElseThrow()
                    .objects()
                    .forEach((id, kept) -> expected.add(ConfigStoreKeys.object(kept.batch(), id)));
        });
        assertThat(keys()).isEqualTo(expected);
    }

    private Set<Bytes> keys() {
        return store.range(KeyRange.prefix(Bytes.of(ConfigStoreKeys.ROOT)), 0).stream()
                .map(KeyValue::key)
                .collect(Collectors.toSet());
    }

    /** Each counts on from what it has read, while others do the same and old revisions go. */
    @Test
    void noneOfManyChangesAtTheSameTimeIsLost() throws Exception {
        int writers = 4;
        int changes = 15;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var all = IntStream.range(0, writers)
                    .<Callable<Integer>>mapToObj(writer -> () -> count(writer, changes))
                    .toList();
            for (Future<Integer> each : threads.invokeAll(all)) {
                assertThat(each.get()).isEqualTo(changes);
            }
        }
        var shared = new ConfigRepository(store, LITTLE);
        assertThat(shared.newest().number()).isEqualTo((long) writers * changes);
        assertThat(texts(shared, shared.newest()))
                .hasSize(1 + writers * changes)
                .containsEntry(pool(0), Integer.toString(writers * changes));
    }

    private int count(int writer, int changes) {
        var shared = new ConfigRepository(store, LITTLE);
        for (int i = 0; i < changes; i++) {
            ConfigObjectId own = pool(1 + writer * changes + i);
            shared.collectGarbage(shared.commit("now", "me", "", current -> {
                int before = current.number() == 0
                        ? 0
                        : Integer.parseInt(
                                shared.texts(current, Set.of(pool(0))).getOrDefault(pool(0), ""));
                return new Difference(
                        new TreeMap<>(Map.of(pool(0), Integer.toString(before + 1), own, "x".repeat(300))), Set.of());
            }));
        }
        return changes;
    }

    private static Map<ConfigObjectId, String> many(int count) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(ConfigRepositoryTest::pool, i -> "{\"endpoints\":[\"10.0.0.1:" + i + "\"]}"));
    }

    /** A KiB or so, and what the list costs when its turn comes: some entries for each change. */
    @Test
    void aChangeCostsWhatItChangesWhateverElseThereIs() {
        var shared = new ConfigRepository(store);
        write(shared, many(20_000), Set.of());
        long before = member.keyspace().storeBytes();
        for (int i = 0; i < 50; i++) {
            write(shared, Map.of(pool(i), "changed"), Set.of());
        }
        assertThat((member.keyspace().storeBytes() - before) / 50).isLessThan(2_000);
        assertThat(shared.newest().objects()).hasSize(20_000);
    }

    @Test
    void aStoreOfNodesAloneForgetsWhatWasOverwritten() {
        var shared = new ConfigRepository(store);
        for (int i = 0; i < 400; i++) {
            shared.collectGarbage(write(shared, Map.of(pool(i % 300), "text " + i), Set.of()));
        }
        while (member.keyspace().tidy(1_000)) {}
        assertThat(member.keyspace().storeBytes()).isLessThan(member.keyspace().liveBytes() * 3 / 2);
    }

    @Test
    void theRecentHistoryOfSqlTablesIsKept() {
        store.put(Bytes.of("/headgate/sql/catalog"), Bytes.of("tables"));
        var shared = new ConfigRepository(store, LITTLE);
        for (int i = 1; i <= 12; i++) {
            var change = new Difference(new TreeMap<>(Map.of(pool(1), "text " + i)), Set.of());
            String time = i <= 9 ? "2027-01-01T10:00:00Z" : "2027-01-01T10:31:00Z";
            shared.collectGarbage(shared.commit(time, "me", "why", _ -> change));
            assertThat(member.keyspace().compactedRevision()).isEqualTo(i < 12 ? -1 : shared.storeRevisionOf(7));
        }
    }

    @Test
    void theHistoryOfOthersIsLeftAlone() {
        for (String key : List.of("mine", "/headgate0", "/apps/shop")) {
            store.delete(KeyRange.ALL);
            store.put(Bytes.of(key), Bytes.of("first"));
            var shared = new ConfigRepository(store, LITTLE);
            for (int i = 0; i < 30; i++) {
                shared.collectGarbage(write(shared, Map.of(pool(i % 5), "text " + i), Set.of()));
            }
            assertThat(member.keyspace().compactedRevision()).as(key).isEqualTo(-1);
        }
    }

    /** A release that knows whole lists only takes one for what it is, and says why it does not go on. */
    @Test
    void anOlderReleaseIsToldWhatItTakes() {
        var shared = new ConfigRepository(store);
        write(shared, many(300), Set.of());
        byte[] written =
                store.get(ConfigStoreKeys.revision(1)).orElseThrow().value().toArray();
        assertThatThrownBy(() -> Json.read(written, ConfigRevision.class))
                .hasMessageContaining("this configuration takes a newer release of headgate");
    }

    @Test
    void aLayoutThatIsNotKnownIsNoRevision() {
        var shared = new ConfigRepository(store);
        write(shared, many(300), Set.of());
        String text =
                store.get(ConfigStoreKeys.revision(1)).orElseThrow().value().text();
        store.put(ConfigStoreKeys.revision(1), Bytes.of(text.replace("\"layout\":2", "\"layout\":3")));
        assertThatThrownBy(shared::newest).hasMessageContaining("layout 3 (expected: 2). Upgrade to a newer release");
    }

    @Test
    void theHistorySaysWhatWasRemoved() {
        var shared = new ConfigRepository(store, LITTLE);
        write(shared, many(5), Set.of());
        write(shared, Map.of(pool(9), "new"), Set.of(pool(1), pool(2)));
        assertThat(shared.history(10, (before, revision) -> revision.changed() + " but " + revision.removed(before)))
                .containsExactly(
                        "[pools/p9] but [pools/p1, pools/p2]",
                        "[pools/p0, pools/p1, pools/p2, pools/p3, pools/p4] but []");
    }
}
