package io.headgate.failover.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.failover.ActionResult;
import io.headgate.failover.DataStore;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.WritingClient;
import io.headgate.failover.stores.DataStores;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fails over repeatedly between real PostgreSQL servers. */
@Tag("system-drill")
class PostgresFailoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The two sites, and all orders that clients know to be there. */
    private record Service(PostgresPair pair, DataStore store, List<String> expected) {
        List<String> orders(String site) throws SQLException, IOException {
            try (Connection connection = pair.connect(site)) {
                return PostgresPair.column(connection, "SELECT id FROM orders ORDER BY id");
            }
        }

        ReplicationPosition failOver(String from, String to, long epoch) throws Exception {
            try (var client = new WritingClient(pair.connect(from), (int) epoch * 1_000_000).writesMany()) {
                store.await(to, requireNonNull(store.fence(from, epoch).position()), PATIENCE);
                ReplicationPosition since =
                        requireNonNull(store.promote(to, epoch).position());
                expected.addAll(client.acknowledged());
                assertThat(orders(to)).isEqualTo(expected);
                assertThat(store.hasTakenWrites(to, since)).isFalse();
                return since;
            }
        }

        /** Returns what was said of the way back. */
        String loseEast(long epoch) throws Exception {
            int last = (int) epoch * 1_000_000;
            pair.run("east", "INSERT INTO orders VALUES (" + last + ")");
            expected.add(String.valueOf(last));
            store.await("west", requireNonNull(store.standing("east").position()), PATIENCE);
            pair.run("west", "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
            try (Connection west = pair.connect("west")) {
                Waits.until(PATIENCE, () -> isEmpty(west, "SELECT 1 FROM pg_stat_wal_receiver"));
            }
            try (var client = new WritingClient(pair.connect("east"), last + 1).writesMany()) {
                pair.crash("east");
                assertThat(client.acknowledged()).isNotEmpty();
            }
            assertThat(store.standing("east").role()).isEqualTo(Role.DOWN);
            ActionResult promoted = store.promote("west", epoch);
            String newest = requireNonNull(promoted.evidence().get(PromotionEvidence.LAST_WRITE));
            try (Connection west = pair.connect("west")) {
                assertThat(orders("west")).isEqualTo(expected);
                assertThat(isEmpty(west, "SELECT 1 FROM orders WHERE at > '" + newest + "'"))
                        .isTrue();
            }
            return store.rejoin("east", "west").said();
        }

        private static boolean isEmpty(Connection connection, String question) {
            try {
                return PostgresPair.column(connection, question).isEmpty();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void plannedFailoversLoseNothingAndDisastersWhatTheySay() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember();
                var epochs = new MemberStore(member, PATIENCE);
                DataStore store = DataStores.open("orders", pair.spec(), epochs)) {
            pair.run("east", WritingClient.TABLE);
            var service = new Service(pair, store, new ArrayList<>());
            assertThat(store.standing("east").role()).isEqualTo(Role.PRIMARY);
            assertThat(store.standing("west").role()).isEqualTo(Role.STANDBY);
            assertThatThrownBy(() -> store.promote("west", 1)).hasMessageContaining("east still accepts writes");

            ReplicationPosition since = service.failOver("east", "west", 1);
            assertThat(store.standing("east").role()).isEqualTo(Role.FENCED);
            assertThat(store.promote("west", 1))
                    .matches(ActionResult::wasDone)
                    .matches(done -> since.equals(done.position()));
            assertThat(store.fence("east", 1)).matches(ActionResult::wasDone);
            assertThatThrownBy(() -> store.promote("east", 1)).hasMessageContaining("east is stopped");

            // It was a mistake, and nobody has written yet: everything is put back.
            assertThat(store.promote("west", 2).position()).as("asked again").isEqualTo(since);
            store.fence("west", 3);
            assertThat(store.hasTakenWrites("west", since)).isFalse();
            store.unfence("east", 3);
            assertThat(store.rejoin("west", "east").said()).contains("after pg_rewind");
            assertThat(store.rejoin("west", "east")).matches(ActionResult::wasDone);

            ReplicationPosition again = service.failOver("east", "west", 4);
            pair.run("west", "INSERT INTO orders VALUES (4999999)");
            service.expected().add("4999999");
            assertThat(store.hasTakenWrites("west", again)).isTrue();
            assertThat(store.rejoin("east", "west").said()).matches("\\w+ streams from \\w+");
            service.failOver("west", "east", 5);
            assertThat(store.hasTakenWrites("west", again)).isTrue();
            store.rejoin("west", "east");

            assertThat(service.loseEast(6)).contains("after pg_rewind");
            service.failOver("west", "east", 7);
            store.rejoin("west", "east");

            // Without hints there is no way back but a new copy.
            pair.run("east", "ALTER SYSTEM SET wal_log_hints = off");
            store.fence("east", 8);
            store.unfence("east", 8);
            assertThat(service.loseEast(9)).contains("new base backup");
            service.failOver("west", "east", 10);
        }
    }

    /** Its control file is the primary's, and says that it has crashed. */
    @Test
    void aCopyThatWasNeverStartedFollowsWhenItIsAskedAgain() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember();
                var epochs = new MemberStore(member, PATIENCE);
                DataStore store = DataStores.open("orders", pair.spec(), epochs)) {
            PostgresServerSpec west = pair.server("west");
            pair.crash("west");
            Files.delete(west.data().resolve("PG_VERSION"));
            var unwilling = new PostgresServerSpec(
                    west.host(),
                    west.port(),
                    west.data(),
                    west.configuration(),
                    west.programs(),
                    west.machine(),
                    /* start= */ List.of("false"),
                    west.stop());
            PostgresCluster cluster = PostgresCluster.of(pair.spec());
            var interrupted = new PostgresRejoin(
                    cluster, pair.login(), new PostgresNode("west", unwilling), cluster.node("east"));
            assertThatThrownBy(interrupted::run).hasMessageContaining("after a new base backup");
            pair.run("east", WritingClient.TABLE, "INSERT INTO orders VALUES (1)");

            assertThat(store.rejoin("west", "east").said()).matches("\\w+ streams from \\w+");

            pair.run("east", "INSERT INTO orders VALUES (2)");
            store.await("west", requireNonNull(store.standing("east").position()), PATIENCE);
            try (Connection connection = pair.connect("west")) {
                assertThat(PostgresPair.column(connection, "SELECT id FROM orders ORDER BY id"))
                        .containsExactly("1", "2");
            }
        }
    }
}
