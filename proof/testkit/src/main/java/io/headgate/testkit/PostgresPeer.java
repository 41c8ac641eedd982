package io.headgate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The PostgreSQL 15 that all tests of one JVM share. It listens on the loopback interface. */
public final class PostgresPeer {
    /** The location of Debian's package. */
    private static final Path PROGRAMS = Path.of("/usr/lib/postgresql/15/bin");

    /** Started by the first test that needs it. Guarded by the class. */
    private static @Nullable PostgresPeer started;

    private final Path directory = Files.createTempDirectory("headgate-sql-peer");
    private final String data = directory.resolve("data").toString();
    private final int port = FreePorts.next();

    private PostgresPeer() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        run("initdb", "-D", data, "-U", "postgres", "-A", "trust", "-N", "-E", "UTF8", "--locale=C");
        String options = "-F -h 127.0.0.1 -p " + port + " -k " + directory;
        run("pg_ctl", "-D", data, "-w", "-l", directory.resolve("log").toString(), "-o", options, "start");
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
    }

    /** Returns the server's port. Skips the test if {@code verify} has found that PostgreSQL is not installed. */
    public static synchronized int port() throws IOException {
        Integer given = Integer.getInteger("headgate.postgres.port");
        if (given != null) {
            return given;
        }
        if (started == null) {
            Counterparts.require("pg_ctlcluster");
            started = new PostgresPeer();
        }
        return started.port;
    }

    private void run(String program, String... arguments) throws IOException {
        var command = new ArrayList<String>();
        // PostgreSQL does not run as root.
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        command.add(PROGRAMS.resolve(program).toString());
        command.addAll(List.of(arguments));
        Path output = directory.resolve(program + ".out");
        int code = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .onExit()
                .join()
                .exitValue();
        if (code != 0) {
            throw new IOException(program + " exited with " + code + ": " + Files.readString(output));
        }
    }

    private void stop() {
        try {
            run("pg_ctl", "-D", data, "-m", "immediate", "-w", "stop");
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
