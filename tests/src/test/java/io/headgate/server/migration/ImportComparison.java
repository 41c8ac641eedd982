package io.headgate.server.migration;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares a server with its imported configuration, in a sandbox.
 *
 * @param requests the approximate number of requests that each server receives
 */
record ImportComparison(int requests, Authentication authentication) {
    static final int DEFAULT_REQUESTS = 1_000;

    private static final int TIMEOUT_MINUTES = 5;

    /** Arguments: the work directory, the paths that must be visible, {@code --}, and the command. */
    private static final String SANDBOX = """
        work=$1; shift
        mkdir -p "$work/layers"; mount -t tmpfs layers "$work/layers"; cd "$work/layers"; mkdir upper scratch root
        mount -t overlay root -o lowerdir=/,upperdir=upper,workdir=scratch root
        mount -t proc proc root/proc; mount -t tmpfs -o mode=755 run root/run; mount -t tmpfs dev root/dev
        cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr root/dev
        mkdir root/dev/shm root/run/comparison; mount --bind "$work" root/run/comparison
        # The overlay does not include other file systems.
        while [ "$1" != -- ]; do
            if [ -d "$1" ] && [ "$(stat -L -c %d "$1")" != "$(stat -c %d /)" ]; then
                mkdir -p "root$1"; mount --bind -o ro "$1" "root$1"
            fi
            shift
        done
        shift
        ip link set lo up; ip route add local default dev lo; ip -6 route add local default dev lo
        echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind
        rm -f root/etc/resolv.conf; echo nameserver 127.0.0.53 >root/etc/resolv.conf
        mkdir -p "root$DIRECTORY"; umask 022
        exec unshare --root=root --wd="$DIRECTORY" "$@"
        """;

    /** Whether the directives for authentication and for obtaining certificates stay in the source. */
    enum Authentication {
        KEPT,
        REMOVED
    }

    enum Verdict {
        /** No request showed a difference. */
        SAME,
        /** There are differences, and the importer reported unsupported directives, which may explain them. */
        REPORTED,
        /** There are differences without a report, or Headgate rejects the imported configuration. */
        DIFFERENT,
        /** The original server did not start, or the comparison itself failed. */
        BROKEN
    }

    record Result(Verdict verdict, String details) {}

    /** Returns whether this process may create the sandbox. */
    static boolean isPossible() {
        try {
            SandboxPrograms.run("unshare", "--mount", "--net", "--pid", "--fork", "true");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Runs the case in {@code directory}, and leaves the imported configuration and all logs in {@code work}. */
    Result run(Path directory, Path work) throws IOException {
        SourceServer server = SourceServer.of(directory).orElseThrow();
        Path result = Files.createDirectories(work).resolve(SandboxedComparison.RESULT);
        Files.deleteIfExists(result);
        Path log = work.resolve("headgate.log");
        var builder = new ProcessBuilder(command(directory.toAbsolutePath(), work.toAbsolutePath()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(SandboxedComparison.environment(directory));
        builder.environment()
                .put("DIRECTORY", server.mainFile().resolveSibling("").toString());
        Process sandbox = builder.start();
        try {
            sandbox.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            sandbox.destroyForcibly();
        }
        if (!Files.exists(result)) {
            return new Result(Verdict.BROKEN, Files.readString(log));
        }
        String[] parts = Files.readString(result).split("\n", 2);
        return new Result(Verdict.valueOf(parts[0]), parts[1]);
    }

    private List<String> command(Path directory, Path work) {
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .toList();
        String javaHome = System.getProperty("java.home");
        List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"));
        command.addAll(List.of("sh", "-ec", SANDBOX, "sandbox", work.toString()));
        command.addAll(List.of(System.getProperty("user.home"), javaHome, directory.toString()));
        classPath.stream()
                .map(entry -> (Files.isDirectory(entry) ? entry : entry.resolveSibling("")).toString())
                .distinct()
                .forEach(command::add);
        command.addAll(List.of(
                "--",
                javaHome + "/bin/java",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xms128m",
                "-Dslf4j.provider=io.headgate.process.LibraryLog",
                "-Dslf4j.internal.verbosity=WARN",
                "-cp",
                String.join(
                        File.pathSeparator,
                        classPath.stream().map(Path::toString).toList()),
                SandboxedComparison.class.getName(),
                directory.toString(),
                String.valueOf(requests),
                authentication.name()));
        return command;
    }

    /** Compares every case in or below the directories given; see {@code tests/compare-import}. */
    public static void main(String[] arguments) throws IOException {
        int requests = DEFAULT_REQUESTS;
        var authentication = Authentication.KEPT;
        Path output = Path.of("target", "compare-import");
        List<Path> cases = new ArrayList<>();
        for (var words = List.of(arguments).iterator(); words.hasNext(); ) {
            String word = words.next();
            switch (word) {
                case "--requests" -> requests = Integer.parseInt(words.next());
                case "--without-auth" -> authentication = Authentication.REMOVED;
                case "--output" -> output = Path.of(words.next());
                default -> cases.addAll(cases(Path.of(word).toAbsolutePath().normalize()));
            }
        }
        Map<Verdict, List<String>> summary = new EnumMap<>(Verdict.class);
        for (Path directory : cases) {
            String name = SourceServer.of(directory).orElseThrow().name() + "/" + directory.getFileName();
            Result result = new ImportComparison(requests, authentication).run(directory, output.resolve(name));
            System.out.println(result.verdict() + " " + name + ": " + result.details());
            summary.computeIfAbsent(result.verdict(), _ -> new ArrayList<>()).add(name);
        }
        summary.forEach((verdict, names) ->
                System.out.printf("%s %d of %d: %s%n", verdict, names.size(), cases.size(), String.join(" ", names)));
        System.out.println("Imported configurations, logs and all differences are in " + output);
        System.exit(summary.containsKey(Verdict.DIFFERENT) || summary.containsKey(Verdict.BROKEN) ? 1 : 0);
    }

    /** Returns the cases in or below {@code directory}, sorted by name. */
    static List<Path> cases(Path directory) throws IOException {
        if (SourceServer.of(directory).isPresent()) {
            return List.of(directory);
        }
        List<Path> cases = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.filter(Files::isDirectory).sorted().toList()) {
                cases.addAll(cases(child));
            }
        }
        return Collections.unmodifiableList(cases);
    }
}
