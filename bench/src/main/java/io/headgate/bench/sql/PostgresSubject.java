package io.headgate.bench.sql;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts PostgreSQL as a database under test, with the defaults of {@code initdb}. It does not run as root, so root
 * starts it as the user {@code nobody}.
 */
record PostgresSubject() implements SqlSubject {
    /** The name under which {@code tools/counterparts} installs the current release's {@code pg_config}. */
    static final String PG_CONFIG = "postgresql-newest";

    private static final int INITDB_SECONDS = 120;

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(program("postgres"), "--version").strip();
    }

    @Override
    public RunningDatabase start(Path folder) throws IOException, InterruptedException {
        var own = Files.createDirectory(folder.resolve(name()));
        // Whoever runs it has to get there, and to write there.
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxrwxrwx"));
        var data = own.resolve("data").toString();
        ExternalCommand.output(
                command("initdb", "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C"),
                Map.of(),
                INITDB_SECONDS);
        int port = BenchPorts.free(1).getFirst();
        var launch = new ServerLaunch(
                command(
                        "postgres",
                        "-D",
                        data,
                        "-h",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(port),
                        "-k",
                        own.toString(),
                        "-c",
                        "fsync=on",
                        "-c",
                        "synchronous_commit=on"),
                Map.of());
        var server = ServerProcess.start(name(), launch, own.resolve("log"));
        server.awaitWords("ready to accept connections", RunningDatabase.READY_LIMIT);
        return new RunningDatabase(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres&sslmode=disable",
                server,
                /* admin= */ null);
    }

    private static List<String> command(String program, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.add(program(program));
        command.addAll(List.of(arguments));
        return command;
    }

    static String program(String name) throws IOException, InterruptedException {
        return ExternalCommand.output(PG_CONFIG, "--bindir").strip() + "/" + name;
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }
}
