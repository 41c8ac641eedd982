package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.HealthPolicy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.script.MysqlScript;
import io.headgate.proxy.script.PostgresqlScript;
import io.headgate.proxy.script.RedisScript;
import io.headgate.proxy.script.TcpScript;
import io.headgate.proxy.testing.ExternalServer;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the presets of TCP health checks against real servers, and what they leave in the servers' logs. */
@Tag("exhaustive")
final class DatabaseProbeTest {
    private static final String PASSED = "passed";
    private static final HealthPolicy POLICY = new HealthPolicy(Await.LIMIT, Await.LIMIT, 1, 1, 0);

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.AUTO.ioHandlerFactory());

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private String probe(InetSocketAddress address, TcpScript script) throws Exception {
        Pool pool = Layer4Snapshot.to(address).nothing().pools().getFirst();
        EventLoop loop = group.next();
        var result = new CompletableFuture<String>();
        loop.execute(() -> EndpointProbe.send(
                loop,
                IoTransport.AUTO,
                pool,
                pool.endpoints().getFirst(),
                new HealthCheck(POLICY, new HealthCheck.Probe.Script(script)),
                Await.LIMIT,
                failure -> result.complete(failure == null ? PASSED : failure)));
        return result.get(60, TimeUnit.SECONDS);
    }

    private String run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    /** PostgreSQL does not run as root. */
    private void postgresql(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.addAll(List.of("/usr/lib/postgresql/15/bin/" + program, "-D", "data"));
        command.addAll(List.of(arguments));
        run(command.toArray(String[]::new));
    }

    @Test
    void postgresqlPassesSilentlyWithAndWithoutPasswordAndFailsWhileItShutsDown() throws Exception {
        Counterparts.require("pg_ctlcluster");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        InetSocketAddress address = FreePorts.nextAddress();
        postgresql("initdb", "-U", "postgres", "-A", "trust", "-N", "--locale=C");
        Files.writeString(directory.resolve("data/pg_hba.conf"), """
                host all postgres 127.0.0.1/32 trust
                host all guarded 127.0.0.1/32 scram-sha-256
                """);
        postgresql("pg_ctl", "-w", "-l", "log", "-o", "-F -h 127.0.0.1 -k '' -p " + address.getPort(), "start");
        try {
            String logAtStart = Files.readString(directory.resolve("log"));
            assertThat(probe(address, new PostgresqlScript("postgres"))).isEqualTo(PASSED);
            assertThat(probe(address, new PostgresqlScript("guarded"))).isEqualTo(PASSED);
            try (var session = new Socket(address.getAddress(), address.getPort())) {
                var login = new PostgresqlScript("postgres").newRun();
                session.getOutputStream().write(login.step(new byte[0]));
                while (!login.isDone()) {
                    login.step(new byte[] {(byte) session.getInputStream().read()});
                }
                assertThat(directory.resolve("log")).hasContent(logAtStart);
                assertThat(probe(address, new PostgresqlScript("unlisted"))).isEqualTo(PASSED);

                // A smart shutdown waits for the session.
                postgresql("pg_ctl", "-W", "-m", "smart", "stop");
                Await.until(
                        "the shutdown",
                        () -> probe(address, new PostgresqlScript("postgres"))
                                .equals("PostgreSQL: the database system is shutting down"));
                postgresql("pg_ctl", "-w", "-m", "fast", "stop");
            }
            Files.createFile(directory.resolve("data/standby.signal"));
            String standby = "-F -h 127.0.0.1 -k '' -c hot_standby=off -p " + address.getPort();
            postgresql("pg_ctl", "-w", "-l", "log", "-o", standby, "start");
            assertThat(probe(address, new PostgresqlScript("postgres"))).startsWith("PostgreSQL: the database system");
        } finally {
            postgresql("pg_ctl", "-w", "-m", "immediate", "stop");
        }
    }

    private String sql(String statements) throws Exception {
        return run("mariadb", "--no-defaults", "-S", directory + "/socket", "-uroot", "-N", "-e", statements);
    }

    /** The server keeps no error counts for 127.0.0.1, so the test reads what a count would follow from. */
    @Test
    void mariadbSeesACompleteHandshakeAndLogsNothingIfTheUserExists() throws Exception {
        Counterparts.require("mariadbd", "mariadb");
        String user = "--user=" + System.getProperty("user.name");
        String data = "--datadir=" + directory + "/data";
        run(
                "mariadb-install-db",
                "--no-defaults",
                user,
                data,
                "--auth-root-authentication-method=normal",
                "--skip-test-db",
                "--innodb-log-file-size=4M");
        try (var server = ExternalServer.start(
                "mariadbd",
                directory,
                port -> List.of(
                        "--no-defaults",
                        user,
                        data,
                        "--socket=" + directory + "/socket",
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--innodb-log-file-size=4M"))) {
            Path log = directory.resolve("mariadbd.log");
            Await.until(
                    "the abandoned first connection",
                    () -> Files.readString(log).contains("Aborted connection"));
            sql("CREATE USER headgate@localhost");
            String logBefore = Files.readString(log);
            String aborted = sql("SHOW GLOBAL STATUS LIKE 'Aborted%'");

            assertThat(probe(server.address(), new MysqlScript("headgate"))).isEqualTo(PASSED);
            assertThat(sql("SHOW GLOBAL STATUS LIKE 'Aborted%'")).isEqualTo(aborted);
            assertThat(log).hasContent(logBefore);

            assertThat(probe(server.address(), new MysqlScript("unknown"))).isEqualTo(PASSED);
            Await.until("the denial", () -> Files.readString(log).contains("Access denied for user 'unknown'"));
        }
    }

    @Test
    void redisPassesWithAPasswordAndFailsWhileItLoads() throws Exception {
        try (var redis = redis("--requirepass", "secret")) {
            assertThat(probe(redis.address(), new RedisScript())).isEqualTo(PASSED);
        }
        try (var redis = redis("--save", "3600 1")) {
            assertThat(probe(redis.address(), new RedisScript())).isEqualTo(PASSED);
            try (var client =
                    new Socket(InetAddress.getLoopbackAddress(), redis.address().getPort())) {
                String fill = "EVAL \"for i=1,5000 do redis.call('SET',i,string.rep(i,99)) end\" 0\r\n";
                client.getOutputStream().write(fill.getBytes(UTF_8));
                assertThat(client.getInputStream().read()).isEqualTo('$');
            }
        }
        try (var redis = redis("--key-load-delay", "10000", "--loading-process-events-interval-bytes", "1024")) {
            assertThat(probe(redis.address(), new RedisScript())).startsWith("Redis: LOADING");
        }
    }

    private ExternalServer redis(String... options) throws Exception {
        return ExternalServer.start("redis-server", directory, port -> {
            List<String> arguments = new ArrayList<>(List.of("--bind", "127.0.0.1", "--port", "" + port));
            arguments.addAll(List.of(options));
            return arguments;
        });
    }
}
