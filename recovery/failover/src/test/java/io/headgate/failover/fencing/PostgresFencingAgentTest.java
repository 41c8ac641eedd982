package io.headgate.failover.fencing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.WritingClient;
import io.headgate.failover.postgres.PostgresPair;
import io.headgate.failover.stores.DataStores;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a real PostgreSQL server whose fencing agent is partitioned from the store that holds its lease. */
@Tag("system-drill")
class PostgresFencingAgentTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LEASE = Duration.ofSeconds(5);

    private final Queue<String> said = new ConcurrentLinkedQueue<>();

    private Thread guard(PostgresPair pair, String site, Store store) {
        return Thread.ofVirtual().name("guard-" + site).start(() -> {
            try {
                PostgresFencingAgent.run(
                        "orders", site, pair.server(site), LEASE, store, line -> said.add(site + ": " + line));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** It had the right to write for a minute, and renews it no more. */
    private static void guardThatDied(PostgresPair pair, EphemeralMember member) throws IOException {
        var wire = new PartitionedMember(member);
        var epochs = new FailoverLedger(new MemberStore(wire, PATIENCE), "orders");
        assertThat(epochs.claim("east", PATIENCE, /* mustBeHeld= */ false)).isNotNull();
        String uptime =
                Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0].replace(".", "");
        Files.writeString(
                Path.of(pair.server("east").data() + ".headgate-guard"),
                Long.parseLong(uptime) + PATIENCE.toMillis() / 10 + " 0 dead\n");
        wire.cut(true);
    }

    private static String started(PostgresPair pair) throws SQLException, IOException {
        try (Connection connection = pair.connect("east")) {
            return PostgresPair.column(connection, "SELECT pg_postmaster_start_time()")
                    .getFirst();
        }
    }

    @Test
    void aPrimaryThatIsCutOffFromItsLeaseEndsBeforeAnotherIsPromoted() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember()) {
            pair.run("east", WritingClient.TABLE);
            var wire = new PartitionedMember(member);
            var everybody = new MemberStore(member, PATIENCE);
            guardThatDied(pair, member);
            String started = started(pair);
            Thread east = guard(pair, "east", new MemberStore(wire, Duration.ofSeconds(1)));
            Thread west = guard(pair, "west", everybody);
            DataStore store = DataStores.open("orders", pair.spec(LEASE), everybody);
            Waits.require(
                    PATIENCE,
                    () -> store.isGuarded() && said.contains("east: east holds the write lease for epoch 0"),
                    () -> "no fencing agent holds the write lease: " + said);

            assertThat(started(pair)).as("nobody has noticed that a guard died").isEqualTo(started);

            try (var client = new WritingClient(pair.connect("east"), 1).writesMany()) {
                wire.cut(true);
                store.promote("west", 1);
                try (Connection connection = pair.connect("west")) {
                    String first = PostgresPair.column(connection, "SELECT clock_timestamp()")
                            .getFirst();
                    assertThat(client.last()).isNotEmpty().isLessThan(first);
                }
            }
            assertThat(store.standing("east").role()).isEqualTo(Role.FENCED);

            wire.cut(false);
            assertThat(store.rejoin("east", "west").said()).contains("after pg_rewind");
            try (var client = new WritingClient(pair.connect("west"), 1_000_000).writesMany()) {
                store.await("east", requireNonNull(store.fence("west", 2).position()), PATIENCE);
                store.promote("east", 2);
                try (Connection connection = pair.connect("east")) {
                    assertThat(PostgresPair.column(connection, "SELECT id FROM orders WHERE id >= 1000000 ORDER BY id"))
                            .isEqualTo(client.acknowledged());
                }
            }
            east.interrupt();
            west.interrupt();
            east.join();
            west.join();
            assertThat(store.standing("east").role()).as("%s", said).isEqualTo(Role.FENCED);
        }
    }

    @Test
    @Tag("exhaustive")
    void aGuardPromotesTheOldPrimaryPastTheTimelineThatARollbackAbandons() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember()) {
            var everybody = new MemberStore(member, PATIENCE);
            List<Thread> guards = List.of(guard(pair, "east", everybody), guard(pair, "west", everybody));
            try {
                DataStore store = DataStores.open("orders", pair.spec(LEASE), everybody);
                Waits.require(
                        PATIENCE,
                        () -> store.isGuarded() && said.contains("east: east holds the write lease for epoch 0"),
                        () -> "no fencing agent holds the write lease: " + said);
                store.await("west", requireNonNull(store.fence("east", 1).position()), PATIENCE);
                store.promote("west", 1);

                store.fence("west", 2);
                assertThat(store.unfence("east", 2).said()).endsWith("on timeline 3");
                store.rejoin("west", "east");

                assertThat(store.audit(new ExpectedState("east", Set.of("west"), null)))
                        .allMatch(check -> check.result() == DataStoreCheck.Result.PASSED);
            } finally {
                guards.forEach(Thread::interrupt);
                for (Thread guard : guards) {
                    guard.join();
                }
            }
        }
    }

    @Test
    void aDrillMissesAStoppedAgentAndTrafficWaitsForThePrimary() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember()) {
            var everybody = new MemberStore(member, PATIENCE);
            var ledger = new FailoverLedger(everybody, "orders");
            var records = new WriterRepository(everybody);
            DataStore store = DataStores.open("orders", pair.spec(LEASE), everybody);
            BooleanSupplier isPromotable = () -> store.promotionFindings("west").isEmpty();
            Thread west = guard(pair, "west", everybody);
            try {
                Waits.require(PATIENCE, isPromotable, said::toString);
                everybody.delete(WriterRepository.KEYS); // As after restoring a backup from before the agent's start.
                Waits.require(PATIENCE, isPromotable, said::toString);

                west.interrupt();
                west.join();
                Waits.require(PATIENCE, () -> !isPromotable.getAsBoolean(), said::toString);
                assertThat(store.findings("east", "west"))
                        .anyMatch(finding -> finding.message().contains("the fencing agent at west is not running"));

                // The runner dies once it has chosen west.
                store.fence("east", 2);
                ledger.beginPromotion("west", 2, /* since= */ null);
                assertThat(records.all()).containsValue(new WriterRecord(0, 2, null));
                west = guard(pair, "west", everybody);
                Waits.require(
                        PATIENCE, () -> records.all().containsValue(new WriterRecord(0, 2, "west")), said::toString);
                pair.run("west", WritingClient.TABLE);
            } finally {
                west.interrupt();
                west.join();
            }
        }
    }

    /** As with a disk that has died: the server goes on for as long as it needs no file. */
    @Test
    void aPrimaryWhoseFilesCannotBeReadEndsBeforeAnotherIsPromoted() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember()) {
            pair.run("east", WritingClient.TABLE);
            var everybody = new MemberStore(member, PATIENCE);
            Thread east = guard(pair, "east", everybody);
            Thread west = guard(pair, "west", everybody);
            DataStore store = DataStores.open("orders", pair.spec(LEASE), everybody);
            Waits.require(
                    PATIENCE,
                    () -> said.contains("east: east holds the write lease for epoch 0"),
                    () -> "no fencing agent holds the write lease: " + said);
            Path data = pair.server("east").data();
            Set<PosixFilePermission> usual = Files.getPosixFilePermissions(data);
            try (var client = new WritingClient(pair.connect("east"), 1).writesMany()) {
                Files.setPosixFilePermissions(data, Set.of());
                store.promote("west", 1);
                try (Connection connection = pair.connect("west")) {
                    String first = PostgresPair.column(connection, "SELECT clock_timestamp()")
                            .getFirst();
                    assertThat(client.last()).isNotEmpty().isLessThan(first);
                }
            } finally {
                Files.setPosixFilePermissions(data, usual);
                east.interrupt();
                west.interrupt();
                east.join();
                west.join();
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aRestoredRecordDoesNotBringTheFormerPrimaryBack() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember()) {
            var everybody = new MemberStore(member, PATIENCE);
            List<Thread> guards = List.of(guard(pair, "east", everybody), guard(pair, "west", everybody));
            try {
                DataStore store = DataStores.open("orders", pair.spec(LEASE), everybody);
                Waits.require(
                        PATIENCE,
                        () -> store.isGuarded() && said.contains("east: east holds the write lease for epoch 0"),
                        said::toString);
                store.await("west", requireNonNull(store.fence("east", 8).position()), PATIENCE);
                store.promote("west", 8);

                Bytes writer = Bytes.of("/headgate/datastore/orders/writer");
                everybody.put(writer, Bytes.of("0 east -"));
                Waits.require(
                        PATIENCE,
                        () -> said.contains("west: west no longer accepts writes")
                                && said.stream().anyMatch(line -> line.contains("east will not become the primary")),
                        said::toString);

                everybody.put(writer, Bytes.of("0 west -"));
                everybody.put(Bytes.of("/headgate/datastore/orders/generation"), Bytes.of("1"));
                Waits.require(PATIENCE, () -> store.standing("west").role() == Role.PRIMARY, said::toString);
                assertThat(said).noneMatch(line -> line.contains("east is becoming the primary"));

                store.rejoin("east", "west");
                store.await("east", requireNonNull(store.fence("west", 2).position()), PATIENCE);
                store.promote("east", 2);
            } finally {
                guards.forEach(Thread::interrupt);
                for (Thread guard : guards) {
                    guard.join();
                }
            }
        }
    }
}
