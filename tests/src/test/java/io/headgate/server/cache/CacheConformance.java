package io.headgate.server.cache;

import io.headgate.testkit.Await;
import io.headgate.testkit.PackedClassPath;
import io.headgate.testkit.ProcessTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program behind {@code tests/cache-conformance}: runs http-cache-tests against Headgate and its peers. */
public final class CacheConformance {
    private static final String DRIVER = "cache_tests.cjs";
    private static final List<String> KINDS = List.of("required", "optimal", "check");
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * The result of one case. As in the suite's own reports, a case also fails if one that it depends on does.
     *
     * @param kind one of {@link #KINDS}
     */
    record CaseResult(String id, String kind, boolean passed, String reason) {
        static CaseResult parse(String line) {
            String[] fields = line.split("\t", -1);
            return new CaseResult(fields[0], fields[1], fields[2].equals("passed"), fields[3]);
        }
    }

    private CacheConformance() {}

    public static void main(String[] arguments) throws Exception {
        List<String> words = new ArrayList<>(List.of(arguments));
        boolean hasCheckout = words.size() >= 2 && words.getFirst().equals("--suite");
        String checkout = hasCheckout ? Path.of(words.get(1)).toAbsolutePath().toString() : "";
        if (hasCheckout) {
            words.subList(0, 2).clear();
        }
        List<TestedCache> caches = Stream.of(TestedCache.values())
                .filter(cache -> words.isEmpty() || words.contains(cache.word()))
                .toList();
        if (caches.size() < words.size()) {
            System.err.println("usage: cache-conformance [--suite DIR] [headgate] [nginx] [varnish]");
            System.exit(2);
        }
        if (!isPossible()) {
            System.err.println("Cannot create a network namespace. Run cache-conformance as root.");
            System.exit(1);
        }
        Path work = Files.createTempDirectory("cache-conformance");
        Map<TestedCache, List<CaseResult>> results = new TreeMap<>();
        System.err.println("running the suite, which takes about a minute...");
        // The cases spend their time waiting for responses to expire, so the caches are tested at the same time.
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<TestedCache, Future<List<CaseResult>>> runs = new TreeMap<>();
            for (TestedCache cache : caches) {
                Path directory = Files.createDirectory(work.resolve(cache.word()));
                runs.put(cache, threads.submit(() -> run(cache, checkout, directory)));
            }
            for (var run : runs.entrySet()) {
                results.put(run.getKey(), run.getValue().get());
            }
        }
        print(results);
        System.out.println("\nThe logs and the result of each case are in " + work);
    }

    static boolean isPossible() throws InterruptedException {
        try {
            return new ProcessBuilder("unshare", "--net", "true").start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Runs the suite in a new network namespace, because its origin listens on all addresses.
     *
     * @param checkout the suite's directory, or empty for npm's release
     */
    static List<CaseResult> run(TestedCache cache, String checkout, Path work) throws Exception {
        try (InputStream driver = CacheConformance.class.getResourceAsStream(DRIVER)) {
            Files.copy(Objects.requireNonNull(driver), work.resolve(DRIVER));
        }
        Path log = work.resolve("log");
        List<Process> processes = new ArrayList<>();
        try {
            String script = "ip link set lo up && exec http-cache-tests \"$0\" \"$1\" origin";
            Process origin = start(List.of("unshare", "--net", "sh", "-c", script, DRIVER, checkout), work);
            processes.add(origin);
            Await.until("the origin", () -> !origin.isAlive() || Files.exists(work.resolve("origin.pid")));
            if (origin.isAlive()) {
                processes.add(start(beside(origin, cache.prepare(work)), work));
                processes.add(start(
                        beside(origin, List.of("http-cache-tests", DRIVER, checkout, "run", "results.tsv")), work));
            }
            Await.until(
                    TIMEOUT,
                    () -> "the suite; see " + log,
                    () -> !processes.stream().allMatch(Process::isAlive));
        } finally {
            processes.forEach(ProcessTree::kill);
        }
        if (!Files.exists(work.resolve("results.tsv"))) {
            throw new IOException("The run against " + cache.word() + " failed:\n" + Files.readString(log));
        }
        return Files.readAllLines(work.resolve("results.tsv")).stream()
                .map(CaseResult::parse)
                .toList();
    }

    private static List<String> beside(Process origin, List<String> command) {
        return Stream.concat(Stream.of("nsenter", "--net=/proc/" + origin.pid() + "/ns/net"), command.stream())
                .toList();
    }

    private static Process start(List<String> command, Path work) throws IOException {
        var builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(work.resolve("log").toFile()));
        builder.environment().put("CLASSPATH", PackedClassPath.get());
        builder.environment().put("XDG_RUNTIME_DIR", work.toString());
        return builder.start();
    }

    private static void print(Map<TestedCache, List<CaseResult>> results) {
        System.out.println("| cache | " + String.join(" | ", KINDS) + " |\n|---|--:|--:|--:|");
        results.forEach((cache, cases) -> System.out.println(KINDS.stream()
                .map(kind -> score(cases, kind))
                .collect(Collectors.joining(" | ", "| " + cache.word() + " | ", " |"))));
        for (String kind : List.of("required", "optimal")) {
            List<String> failures = results.getOrDefault(TestedCache.HEADGATE, List.of()).stream()
                    .filter(result -> result.kind().equals(kind) && !result.passed())
                    .map(result -> "  " + result.id() + ": " + result.reason())
                    .toList();
            if (!failures.isEmpty()) {
                System.out.println("\nHeadgate fails these " + kind + " cases:\n" + String.join("\n", failures));
            }
        }
    }

    private static String score(List<CaseResult> cases, String kind) {
        List<CaseResult> ofKind =
                cases.stream().filter(result -> result.kind().equals(kind)).toList();
        long passed = ofKind.stream().filter(CaseResult::passed).count();
        return passed + " of " + ofKind.size() + " (" + passed * 100 / ofKind.size() + "%)";
    }
}
