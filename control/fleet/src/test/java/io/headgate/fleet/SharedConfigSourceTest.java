package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node loads candidates. The test's thread is the node's main thread. */
class SharedConfigSourceTest {
    private static final Attribution AUTHOR = new Attribution("2026-01-01T00:00:00Z", "test", "");
    private static final String DRAINABLE = "10.0.0.1:80";

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Await.LIMIT);
    private final EventLog events = new EventLog(InstantSource.system());
    private final ConfigEditor editor =
            new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(Path.of("/")));
    private final Path data;
    private SharedConfigSource source;
    private @Nullable Configuration active;

    /** Selects the configurations that the node rejects, by {@link #ports}. */
    private Predicate<List<Integer>> rejects = _ -> false;

    SharedConfigSourceTest(@TempDir Path data) throws Exception {
        this.data = data;
        var _ = editor.apply(request("""
                        listeners: { web: { bind: "127.0.0.1:8080" } }
                        hosts: { a.test: { routes: [{ pool: shop }] }, b.test: { routes: [{ pool: other }] } }
                        pools: { %s, %s }
                        """.formatted(pool("shop", 1), pool("other", 1))), AUTHOR);
        source = start(timeout -> new MemberStore(member, timeout));
        awaitRevision(1);
    }

    @AfterEach
    void stop() {
        source.close();
        events.close();
        store.close();
        member.close();
    }

    @Test
    void aRejectedCandidateIsReportedAndNotTriedAgain() throws Exception {
        rejects = List.of(2, 1)::equals;

        offer(2);

        assertThat(ports()).containsExactly(1, 1);
        assertThat(source.candidates().problems("2")).containsExactly("address in use");
        revise("other", 2);
        assertThat(ports()).containsExactly(1, 2);
    }

    @Test
    void onlyARevisionThatChangesItsObjectReplacesACandidate() throws Exception {
        offer(2);

        revise("other", 2);
        assertThat(ports()).containsExactly(2, 2);
        revise("shop", 3);
        assertThat(ports()).containsExactly(3, 2);
        assertThat(source.candidates().active()).isNull();
    }

    @Test
    void aCandidateFollowsTheDrainsOfItsPool() throws Exception {
        drain(true);
        offer(2);
        assertThat(isDrained()).isTrue();

        for (boolean isDrained : List.of(false, true, false)) {
            drain(isDrained);

            assertThat(ports()).containsExactly(2, 1);
            assertThat(isDrained()).isEqualTo(isDrained);
        }
    }

    @Test
    void aWithdrawnCandidateEndsAlthoughTheNodeRejectsTheStableRevision() throws Exception {
        rejects = List.of(1, 2)::equals;
        revise("other", 2);
        offer(2);
        assertThat(ports()).containsExactly(2, 2);

        withdraw();

        assertThat(ports()).containsExactly(1, 1);
    }

    @Test
    void aWithdrawnCandidateEndsAlthoughALaterRevisionWorkedOnlyWithIt() throws Exception {
        rejects = List.of(1, 2)::equals;
        offer(2);
        revise("other", 2);
        assertThat(ports()).containsExactly(2, 2);

        withdraw();

        assertThat(ports()).containsExactly(1, 1);
        restartWithoutStore();
        assertThat(ports()).containsExactly(1, 1);
    }

    @Test
    void aNodeFallsBackToARevisionThatArrivedDuringTheRollout() throws Exception {
        rejects = ports -> ports.getLast() == 3;
        offer(2);
        revise("other", 2);

        revise("other", 3);

        assertThat(ports()).containsExactly(1, 2);
    }

    @Test
    void aNodeThatRejectsEveryRevisionKeepsTheCandidateAndStopsLoading() throws Exception {
        offer(2);
        revise("other", 2);
        rejects = _ -> true;

        withdraw();

        assertThat(ports()).containsExactly(2, 2);
        assertThat(source.candidates().active()).isNotNull();
    }

    @Test
    void aRestartServesTheStableRevision() throws Exception {
        offer(2);
        revise("other", 2);

        restartWithoutStore();

        assertThat(ports()).containsExactly(1, 2);
    }

    private static String pool(String name, int port) {
        return "%s: { endpoints: [\"%s\", \"10.0.0.2:%d\"] }".formatted(name, DRAINABLE, port);
    }

    private static EditRequest request(String text) {
        return new EditRequest(
                ConfigFiles.objects("front.yaml", text), Set.of(), /* isWhole= */ false, null, /* force= */ false);
    }

    private void revise(String name, int port) throws Exception {
        awaitRevision(editor.apply(request("pools: { " + pool(name, port) + " }"), AUTHOR)
                .after()
                .number());
    }

    private void drain(boolean isDrained) throws Exception {
        var change = new ConfigChange.DrainEndpoint("shop", DRAINABLE, isDrained);
        awaitRevision(editor.apply(List.of(change), /* force= */ false, AUTHOR)
                .after()
                .number());
    }

    private void offer(int port) {
        Candidate candidate =
                editor.propose(request("pools: { " + pool("shop", port) + " }")).candidate();
        source.candidates().offer(new CandidateSlot.Offer(Integer.toString(port), candidate));
        load();
    }

    private void withdraw() {
        source.candidates().offer(null);
        load();
    }

    private void awaitRevision(long number) throws Exception {
        Await.until("revision " + number, () -> source.status().newest() == number);
        load();
    }

    private void load() {
        for (int loads = 0; source.hasNext(); loads++) {
            assertThat(loads).as("consecutive loads").isLessThan(10);
            Configuration next = ((ConfigResult.Valid) source.read(_ -> {}, new ConfigCache())).configuration();
            if (rejects.test(ports(next))) {
                source.ended(List.of("address in use"));
            } else {
                active = source.withDrains(next);
                source.ended(List.of());
            }
        }
    }

    /** Returns the ports by which the versions of the pools shop and other differ. */
    private List<Integer> ports() {
        return ports(Objects.requireNonNull(active));
    }

    private static List<Integer> ports(Configuration configuration) {
        return Stream.of("shop", "other")
                .map(name -> endpoints(configuration, name).getLast().address().toString())
                .map(address -> Integer.valueOf(address.substring(address.indexOf(':') + 1)))
                .toList();
    }

    private boolean isDrained() {
        return endpoints(Objects.requireNonNull(active), "shop").getFirst().drain();
    }

    private static List<EndpointConfig> endpoints(Configuration configuration, String name) {
        return configuration.pools().stream()
                .filter(pool -> pool.name().equals(name))
                .findFirst()
                .orElseThrow()
                .endpoints();
    }

    private void restartWithoutStore() {
        source.close();
        active = null;
        source = start(_ -> {
            throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "no store");
        });
        load();
    }

    private SharedConfigSource start(StoreAddress address) {
        var node = new NodeIdentity("a", /* site= */ null, /* gossip= */ null, address);
        var tasks = new TaskSupervisor();
        return new SharedConfigSource(
                node,
                NoOverrides::new,
                Scope.COMPLETE,
                new FleetTraffic(node, NoOverrides::new, data, events, tasks),
                List.of(),
                data.resolve("node.yaml"),
                data,
                /* isStandby= */ false,
                tasks,
                events,
                () -> {});
    }
}
