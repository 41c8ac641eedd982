package io.headgate.failover.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresCopySettings;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.WritingClient;
import io.headgate.failover.stores.DataStores;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that writes to a copy of a real standby affect nothing outside the copy. */
@Tag("system-drill")
class PostgresCopyTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void aCopyTakesWritesAndTouchesNeitherTheArchiveNorTheStandby() throws Exception {
        try (PostgresPair pair = PostgresPair.start();
                var member = new EphemeralMember();
                var epochs = new MemberStore(member, PATIENCE);
                DataStore store = DataStores.open("orders", pair.spec(), epochs)) {
            pair.run(
                    "east",
                    WritingClient.TABLE,
                    "INSERT INTO orders SELECT generate_series(1, 1000)",
                    "CREATE EXTENSION postgres_fdw",
                    "CREATE SERVER billing FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1')",
                    "CREATE SUBSCRIPTION partner CONNECTION 'host=127.0.0.1 port="
                            + pair.server("east").port() + "' PUBLICATION all_orders WITH (connect = false)",
                    "ALTER SUBSCRIPTION partner ENABLE");
            store.await("west", requireNonNull(store.standing("east").position()), PATIENCE);
            assertThat(store.estimate("west", pair.copies()))
                    .matches(CopyEstimate::fits)
                    .matches(estimate -> !estimate.isMeasured());
            var copied = new AtomicLong();
            Path folder;
            try (DataStoreCopy fork = store.fork(
                    "west", CopyPlacement.onLoopback(pair.copies()), progress -> copied.set(progress.bytes()))) {
                folder = pair.copies().resolve(names(pair.copies()).getFirst());
                try (Connection connection = PostgresPair.connectTo(fork.address());
                        Statement statement = connection.createStatement()) {
                    assertThat(PostgresPair.column(connection, "SELECT count(*) FROM orders"))
                            .containsExactly("1000");
                    statement.execute("DELETE FROM orders WHERE id > 10");
                    statement.execute("INSERT INTO orders VALUES (-1)");
                    statement.execute("SELECT pg_switch_wal()");
                    statement.execute("CHECKPOINT");
                    assertThat(PostgresPair.column(connection, "SELECT subenabled FROM pg_subscription"))
                            .containsExactly("f");
                    assertThat(PostgresPair.column(connection, "SELECT srvoptions FROM pg_foreign_server"))
                            .containsExactly("{host=/nowhere}");
                    assertThat(PostgresPair.column(connection, "SHOW max_connections"))
                            .containsExactly("30");
                }
                assertThat(copied.get()).isPositive();
                assertThat(store.sweep(pair.copies())).as("what is used stays").isEmpty();
            }
            assertThat(folder).doesNotExist();

            pair.run("east", "INSERT INTO orders VALUES (1001)", "SELECT pg_switch_wal()");
            store.await("west", requireNonNull(store.standing("east").position()), PATIENCE);
            assertThat(store.standing("west").role()).isEqualTo(Role.STANDBY);
            try (Connection connection = pair.connect("west")) {
                assertThat(PostgresPair.column(connection, "SELECT count(*), min(id) FROM orders"))
                        .containsExactly("1001");
                assertThat(PostgresPair.column(connection, "SELECT status FROM pg_stat_wal_receiver"))
                        .containsExactly("streaming");
            }
            assertThat(names(pair.archive())).isNotEmpty().allMatch(file -> file.startsWith("00000001"));
            assertThat(store.estimate("west", pair.copies())).matches(CopyEstimate::isMeasured);

            aCopyInASandboxEnforcesTheSitesRules(pair, store);
            whatACrashHasLeftIsSwept(pair, store);
            badInputIsNamed(pair, epochs);
        }
    }

    private static void aCopyInASandboxEnforcesTheSitesRules(PostgresPair pair, DataStore store) throws Exception {
        pair.run("east", "CREATE ROLE shop LOGIN PASSWORD 'shop'");
        store.await("west", requireNonNull(store.standing("east").position()), PATIENCE);
        pair.run(
                "west",
                "SET app.region = ''",
                "ALTER SYSTEM SET app.region = 'west'",
                "ALTER SYSTEM SET default_transaction_read_only = on");
        Files.writeString(pair.server("west").configuration().resolve("pg_hba.conf"), """
                host all shop 10.1.0.0/16 scram-sha-256
                host all,replication keeper 127.0.0.1/32 scram-sha-256
                """);
        pair.run("west", "SELECT pg_reload_conf()");
        // env stands in for the command that enters a network namespace.
        var sandbox = new CopyPlacement(pair.copies(), List.of("env"), "127.0.0.1", FreePorts.next());
        try (DataStoreCopy fork = store.fork("west", sandbox, _ -> {});
                Connection connection = PostgresPair.connectTo(fork.address())) {
            assertThat(PostgresPair.column(connection, "SHOW app.region")).containsExactly("west");
            assertThatThrownBy(() -> DriverManager.getConnection(
                                    "jdbc:postgresql://" + fork.address() + "/postgres", "shop", "shop")
                            .close())
                    .hasMessageContaining("no pg_hba.conf entry");
        }
    }

    private static void whatACrashHasLeftIsSwept(PostgresPair pair, DataStore store) throws IOException {
        Path left = pair.copies().resolve("orders.copy-999999999-1-1");
        Path data = Files.createDirectories(left.resolve("data"));
        for (Path open : List.of(left, data)) {
            Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        Path others = Files.createDirectories(pair.copies().resolve("billing.copy-999999999-1-1"));
        assertThat(store.sweep(pair.copies())).containsExactly(left.toString());
        assertThat(left).doesNotExist();
        assertThat(others).exists();
    }

    private static void badInputIsNamed(PostgresPair pair, MemberStore epochs) throws IOException {
        DataStoreSpec.Postgres spec = pair.spec();
        Path wrong = Files.writeString(pair.archive().resolve("wrong"), "guess");
        var login = new PostgresLogin(PostgresPair.USER, "postgres", wrong, null);
        var stranger = new DataStoreSpec.Postgres(spec.servers(), login, login, spec.copies(), null);
        assertThatThrownBy(() -> DataStores.open("orders", stranger, epochs)
                        .fork("west", CopyPlacement.onLoopback(pair.copies()), _ -> {}))
                .hasMessageContaining("password authentication failed for user \"keeper\"");

        Path old = Files.createDirectories(pair.archive().resolve("bin"));
        for (String program : List.of("postgres", "pg_controldata")) {
            Path file = Files.writeString(old.resolve(program), "#!/bin/sh\necho 'postgres (PostgreSQL) 9.6.24'\n");
            assertThat(file.toFile().setExecutable(true, false)).isTrue();
        }
        var servers = new LinkedHashMap<String, PostgresServerSpec>();
        spec.servers()
                .forEach((site, server) -> servers.put(
                        site,
                        PostgresServerSpec.of(server.host(), server.port(), server.data(), old, server.machine())));
        var outdated = new DataStoreSpec.Postgres(
                servers,
                spec.login(),
                spec.replication(),
                PostgresCopySettings.of(old, spec.copies().machine()),
                null);
        DataStore store = DataStores.open("orders", outdated, epochs);
        assertThatThrownBy(() -> store.fork("west", CopyPlacement.onLoopback(pair.copies()), _ -> {}))
                .hasMessageContaining(" is 9, but west runs version ");
        assertThatThrownBy(() -> store.fence("east", 1))
                .hasMessageContaining("has 9.6.24. Check programs in the plan.");
        assertThat(store.standing("east").role()).isEqualTo(Role.PRIMARY);
        assertThat(store.epoch()).as("nothing was decided").isZero();
        var unguarded = DataStores.open("orders", pair.spec(Duration.ofSeconds(10)), epochs);
        assertThatThrownBy(() -> unguarded.promote("west", 1))
                .hasMessageContaining("no fencing agent was ever started at west");

        var large = new CopyEstimate(100L << 20, 110L << 20, Duration.ZERO, false);
        assertThatThrownBy(() -> PostgresCopy.requireRoom("orders", "west", large, Path.of("/srv")))
                .hasMessageContaining("orders at west: the data is 100 MiB, and /srv has 110 MiB free");
        assertThatThrownBy(() -> new CopyPlacement(Path.of("/srv"), List.of(), "0.0.0.0", 0))
                .hasMessageContaining("must use a loopback address");
    }
}
