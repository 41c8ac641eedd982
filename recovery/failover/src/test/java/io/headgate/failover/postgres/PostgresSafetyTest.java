package io.headgate.failover.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.failover.ActionResult;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.WritingClient;
import io.headgate.failover.stores.DataStores;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.ReadinessFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the safety rules on real PostgreSQL servers. */
@Tag("system-drill")
class PostgresSafetyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ExpectedState ROLLED_BACK = new ExpectedState("east", Set.of("west"), null);

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore epochs = new MemberStore(member, TIMEOUT);

    @AfterEach
    void close() {
        epochs.close();
        member.close();
    }

    private DataStore open(DataStoreSpec spec) {
        return DataStores.open("orders", spec, epochs);
    }

    private static ReplicationPosition failOver(DataStore store, long epoch) {
        store.await("west", requireNonNull(store.fence("east", epoch).position()), TIMEOUT);
        return requireNonNull(store.promote("west", epoch).position());
    }

    private static List<String> query(PostgresPair pair, String site, String query) throws Exception {
        try (Connection connection = pair.connect(site)) {
            return PostgresPair.column(connection, query);
        }
    }

    private static DataStoreSpec.Postgres withEast(PostgresPair pair, Path data) throws IOException {
        PostgresServerSpec east = pair.server("east");
        var servers = new LinkedHashMap<>(pair.spec().servers());
        servers.put("east", PostgresServerSpec.of(east.host(), east.port(), data, east.programs(), east.machine()));
        return new DataStoreSpec.Postgres(
                servers, pair.login(), pair.login(), pair.spec().copies(), /* guardLease= */ null);
    }

    @Test
    void theControlFileHasTheEpochOfTheTransactionId() {
        var control = new PostgresControl(Map.of("Latest checkpoint's NextXID", "1:733"));

        assertThat(control.end().nextTransaction()).isEqualTo((1L << 32) + 733);
    }

    @Test
    void aSilentReceiverStreamsOnlyIfThePrimaryHasNothingToSend() {
        var silent = new PostgresStatus.Receiver(4711, 2, 0x3000000, /* hasReceived= */ false);

        assertThat(silent.streamsFrom(new WalPosition(2, 0x3000000, 733))).isTrue();
        assertThat(silent.streamsFrom(new WalPosition(2, 0x2FFFF00, 733))).isFalse();
        assertThat(silent.streamsFrom(new WalPosition(2, 0x3000060, 733))).isFalse();
        assertThat(silent.streamsFrom(new WalPosition(3, 0x3000000, 733))).isFalse();
    }

    @Test
    void aRollbackKeepsSettingsCommitsAndTheArchive() throws Exception {
        var setup = new PostgresPair.Setup(null, /* isSynchronous= */ true, /* hasArchive= */ true, /* hasTls= */ true);
        try (PostgresPair pair = PostgresPair.start(setup);
                DataStore store = open(pair.spec())) {
            pair.run("east", WritingClient.TABLE);
            pair.backUp(pair.directory().resolve("backup"));
            List<String> conninfo = query(pair, "west", "SHOW primary_conninfo");

            ReplicationPosition since = failOver(store, 1);
            store.fence("west", 2);
            assertThat(store.hasTakenWrites("west", since)).isFalse();
            assertThat(store.unfence("east", 2).said()).endsWith("on timeline 3");
            String rejoined = store.rejoin("west", "east").said();

            assertThat(Path.of(rejoined.replaceFirst(".* saved in ", "")))
                    .isDirectoryContaining("glob:**/00000002.history");
            assertThat(query(pair, "west", "SHOW primary_conninfo")).isEqualTo(conninfo);
            assertThat(pair.server("east").data().resolve("postgresql.auto.conf"))
                    .content()
                    .doesNotContain("Headgate");
            assertThat(store.audit(ROLLED_BACK))
                    .hasSize(4)
                    .allMatch(check -> check.result() == DataStoreCheck.Result.PASSED);
            pair.run("east", "INSERT INTO orders VALUES (1)");
            pair.archiveAll("east");
            pair.restore("backup");
            assertThat(query(pair, "backup", "SELECT id FROM orders")).containsExactly("1");

            // Neither server has a primary_conninfo now, so east gets the plan's login and its own copy of the CA.
            failOver(store, 3);
            pair.run("west", "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
            store.rejoin("east", "west");
            assertThat(query(pair, "east", "SHOW primary_conninfo").getFirst())
                    .contains("application_name=east", "sslmode=verify-full", "east/headgate-ca.pem");
        }
    }

    @Test
    void onlyAVerifiedDirectoryIsReplacedAndItsDataIsKept() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                DataStore store = open(pair.spec())) {
            Path other = pair.directory().resolve("other");
            new PostgresNode("east", pair.server("east"))
                    .run(
                            "initdb",
                            new CommandHost.Script(
                                    "\"$1/initdb\" -N -D \"$2\"",
                                    pair.programs().toString(),
                                    other.toString()),
                            TIMEOUT);
            DataStore mistaken = open(withEast(pair, other));
            DataStore swapped = open(withEast(pair, pair.server("west").data()));
            assertThat(mistaken.findings("east", "west"))
                    .extracting(ReadinessFinding::id)
                    .contains("wrong-server");
            assertThatThrownBy(() -> mistaken.fence("east", 1)).hasMessageContaining("another cluster");
            assertThatThrownBy(() -> swapped.fence("east", 1)).hasMessageContaining("Check data");
            assertThat(mistaken.unfence("east", 1)).matches(ActionResult::wasDone);

            try (Connection manager = pair.connect("west")) {
                PostgresPair.column(manager, "SELECT set_config('application_name', 'Patroni heartbeat', false)");
                assertThat(store.findings("east", "west"))
                        .extracting(ReadinessFinding::id)
                        .contains("managed-server");
                assertThatThrownBy(() -> store.fence("east", 2)).hasMessageContaining("controlled by Patroni");
                PostgresPair.column(manager, "SELECT set_config('application_name', '', false)");
            }

            pair.configure("east", "shared_buffers = plenty");
            assertThat(store.undoProblems("east")).singleElement().asString().contains("shared_buffers");
            Path file = pair.server("east").data().resolve("postgresql.conf");
            Files.writeString(file, Files.readString(file).replace("shared_buffers = plenty", ""));
            assertThat(store.undoProblems("east")).isEmpty();

            pair.stallReplication("west");
            pair.run("east", WritingClient.TABLE);
            pair.crash("east");
            store.promote("west", 2);
            assertThatThrownBy(() -> mistaken.rejoin("east", "west")).hasMessageContaining("another cluster");
            assertThat(other.resolve("standby.signal")).doesNotExist();

            // Old data inside the directory, as on a mount point, rules pg_rewind out.
            Path older = pair.server("east").data().resolve("pgsql_tmp.headgate-old.1");
            Files.setPosixFilePermissions(Files.createDirectory(older), PosixFilePermissions.fromString("rwxrwxrwx"));
            boolean hasOwnUser = !pair.machine().by().isEmpty();
            if (hasOwnUser) {
                Files.setPosixFilePermissions(pair.directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
            }
            String said = store.rejoin("east", "west").said();
            assertThat(said).contains(hasOwnUser ? "east/pgsql_tmp.headgate-old." : "east.headgate-old.");
            assertThat(said).contains("after a new base backup");
            assertThat(Path.of(said.replaceFirst(".* kept in ", "")).resolve("global/pg_control"))
                    .exists();
            assertThat(older).exists();
        }
    }

    @Test
    void everyStandbyFollowsAndTheFurthestOneIsNotLost() throws Exception {
        try (PostgresPair pair = PostgresPair.start()) {
            var second = new DataStoreSpec.Postgres.Standby("east-2", "east", pair.makeStandby("east-2"));
            pair.configure("east", "synchronous_standby_names = 'ANY 1 (west, \"east-2\")'");
            DataStoreSpec.Postgres two = pair.spec();
            DataStore store = open(new DataStoreSpec.Postgres(
                    two.servers(),
                    two.login(),
                    two.replication(),
                    two.copies(),
                    /* guardLease= */ null,
                    List.of(second),
                    /* relaxesSynchronous= */ false,
                    List.of()));
            pair.run("east", WritingClient.TABLE);
            store.await("west", requireNonNull(store.standing("east").position()), TIMEOUT);
            pair.stallReplication("west");
            pair.run("east", "INSERT INTO orders VALUES (1)");
            pair.crash("east");

            assertThat(store.promote("west", 1).said()).contains("from east-2");
            assertThat(store.repointStandbys("west")).containsExactly("east-2 now points to west");

            assertThat(query(pair, "west", "SELECT id FROM orders")).containsExactly("1");
            assertThat(store.audit(new ExpectedState("west", Set.of(), null)))
                    .extracting(DataStoreCheck::detail)
                    .contains(
                            "Streaming from west: east-2. Not rejoined by this run: east. Run headgate drill rejoin.");
        }
    }

    @Test
    @Tag("exhaustive")
    void aStalledArchiverNeitherHoldsUpTheFenceNorLeavesAGapAfterTheRejoin() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                DataStore store = open(pair.spec())) {
            pair.run(
                    "east",
                    "ALTER SYSTEM SET archive_command = 'sleep 1000'",
                    "SELECT pg_reload_conf()",
                    WritingClient.TABLE);
            String segment = query(pair, "east", "SELECT pg_walfile_name(pg_switch_wal())")
                    .getFirst();
            Waits.require(
                    TIMEOUT,
                    () -> store.findings("east", "west").stream()
                            .anyMatch(finding -> finding.id().equals("archive-behind")),
                    () -> "the backlog is not found");

            failOver(store, 1);

            var promoted = new ExpectedState("west", Set.of(), null);
            assertThat(store.audit(promoted).getLast().detail()).contains("east has not archived");
            Files.writeString(pair.server("east").data().resolve("postgresql.auto.conf"), "");
            store.rejoin("east", "west");
            assertThat(pair.archive().resolve(segment)).exists();
            assertThat(store.audit(promoted)).allMatch(check -> check.result() == DataStoreCheck.Result.PASSED);
            Path wal = pair.server("east").data().resolve("pg_wal");
            try (Stream<Path> files = Files.list(wal)) {
                assertThat(files.map(file -> file.getFileName().toString())
                                .filter(name -> name.matches("00000001[0-9A-F]{16}")))
                        .allMatch(name -> Files.exists(wal.resolve("archive_status/" + name + ".done")));
            }
        }
    }

    @Test
    void aPromotionThatHasNotTakenEffectIsWithdrawn() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                DataStore store = open(pair.spec())) {
            store.await("west", requireNonNull(store.fence("east", 1).position()), TIMEOUT);
            new FailoverLedger(epochs, "orders").decide(writer -> writer.promoted("west", 1, /* from= */ null));

            assertThat(store.settlePromotion("west", 2)).isEqualTo(Role.STANDBY);

            assertThat(store.standing("west").role())
                    .as("stopped, so no request can still take effect")
                    .isEqualTo(Role.FENCED);
            assertThat(store.unfence("east", 3).said()).isEqualTo("east accepts writes again");
            assertThat(store.rejoin("west", "east").said()).isEqualTo("west streams from east");
        }
    }
}
