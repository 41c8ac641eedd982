package io.headgate.autoscale.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.activation.QueueLoad;
import io.headgate.autoscale.actuator.CommandLedger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Steps both sides of the exchange between a replaced process and the newest one. */
final class HandoverLinksTest implements SuccessorLink.Owner, PredecessorLinks.Owner {
    private static final String REPLICA = "east/127.0.0.1:9000";
    private static final PoolOffer EMPTY = new PoolOffer(Map.of("api", List.of()), Set.of());
    private static final PoolOffer SERVING = new PoolOffer(
            Map.of("api", List.of(new PoolOffer.Endpoint("127.0.0.1", 9_000, null, "east", 1, false, 0, null, false))),
            Set.of());

    private final HandoverDirectory directory;
    private final SuccessorLink old;
    private final PredecessorLinks newest;

    // The old process.
    private QueueLoad load = new QueueLoad(2, 2, 0);
    private Set<String> busy = Set.of();
    private Map<String, CommandLedger.Entry> commands = Map.of();
    private @Nullable PoolOffer followed;

    // The newest process.
    private PoolOffer offered = EMPTY;
    private Map<String, QueueLoad> addedLoads = Map.of();
    private final CommandLedger ledger = new CommandLedger();

    HandoverLinksTest(@TempDir Path path) throws IOException {
        directory = new HandoverDirectory(path);
        old = new SuccessorLink(directory, /* process= */ 7, this, /* nowNanos= */ 0);
        old.poll(0);
        newest = new PredecessorLinks(directory, directory.reporters(), this);
    }

    @AfterEach
    void exit() throws IOException {
        old.close(() -> {});
    }

    private void exchange() throws IOException {
        newest.poll();
        old.poll(0);
        old.poll(0);
        newest.poll();
    }

    @Test
    void aReplicaIsInUseFromItsOfferUntilItsLastRequestHasEnded() throws IOException {
        exchange();
        assertThat(newest.uses(REPLICA)).isFalse();

        offered = SERVING;
        newest.poll();
        assertThat(newest.uses(REPLICA)).isTrue();
        old.poll(0);
        assertThat(followed).isEqualTo(SERVING);

        offered = EMPTY;
        newest.poll();
        assertThat(newest.uses(REPLICA))
                .as("before the old process has noticed")
                .isTrue();
        busy = Set.of(REPLICA);
        exchange();
        assertThat(followed).isEqualTo(EMPTY);
        assertThat(newest.uses(REPLICA)).as("with a request in flight").isTrue();

        busy = Set.of();
        exchange();
        assertThat(newest.uses(REPLICA)).isFalse();
    }

    @Test
    void onlyTheTimeOfTheLastRequestAndFinishedCommandsOutliveAProcess() throws IOException {
        assertThat(newest.poll()).isTrue();
        assertThat(addedLoads).containsEntry("api", load);
        assertThat(newest.haveRequests()).isTrue();

        load = new QueueLoad(1, 1, 1_234);
        var finished = new CommandLedger.Entry(3, /* hasEnded= */ true, /* problem= */ null);
        commands = Map.of("a", finished, "b", new CommandLedger.Entry(5, /* hasEnded= */ false, /* problem= */ null));
        old.close(() -> {});

        assertThat(newest.poll()).isFalse();
        assertThat(addedLoads).containsEntry("api", new QueueLoad(0, 0, 1_234));
        assertThat(ledger.entries()).isEqualTo(Map.of("a", finished));
        assertThat(directory.path()).isEmptyDirectory();
    }

    @Test
    void waitingEndsIfTheSuccessorMakesNoOfferOrStops() throws IOException {
        old.poll(SuccessorLink.OFFER_TIMEOUT.toNanos() - 1);
        assertThat(followed).isNull();
        old.poll(SuccessorLink.OFFER_TIMEOUT.toNanos());
        assertThat(followed).isEqualTo(PoolOffer.NONE);

        exchange();
        assertThat(followed).isEqualTo(EMPTY);
        newest.withdraw();
        old.poll(0);
        assertThat(followed).isEqualTo(PoolOffer.NONE);
    }

    @Override
    public Set<String> pools() {
        return Set.of("api");
    }

    @Override
    public Map<String, QueueLoad> loads() {
        return Map.of("api", load);
    }

    @Override
    public Set<String> servedEndpoints() {
        return Set.of();
    }

    @Override
    public Set<String> busyEndpoints() {
        return busy;
    }

    @Override
    public Map<String, CommandLedger.Entry> commands() {
        return commands;
    }

    @Override
    public void follow(PoolOffer offer) {
        followed = offer;
    }

    @Override
    public PoolOffer offer(Set<String> pools) {
        return pools.contains("api") ? offered : PoolOffer.NONE;
    }

    @Override
    public void addLoads(Map<String, QueueLoad> loads) {
        addedLoads = loads;
    }

    @Override
    public void inherit(Map<String, CommandLedger.Entry> entries, boolean hasExited) {
        ledger.inherit(entries, hasExited);
    }
}
