package io.headgate.bench.overload;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.BenchUsageException;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.KernelCounters;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Overloads each subject with slow and aborting clients in a memory cgroup ({@code bench/overload}). */
public final class OverloadBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "subjects",
            "sizes",
            "seconds",
            "settle",
            "pause",
            "clients",
            "kinds",
            "protocols",
            "launcher",
            "headgate-args",
            "logs",
            "cgroup",
            "folder",
            "out");

    /** Descriptors that a subject needs besides two for each client. */
    private static final int OTHER_DESCRIPTORS = 2500;

    private OverloadBenchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        System.exit(Benchmark.exitCode(OPTIONS, Set.of("verbose"), OverloadBenchmark::run, commandLine));
    }

    private static boolean run(BenchArguments arguments) throws IOException, InterruptedException {
        var settings = OverloadSettings.of(arguments);
        List<Integer> sizes = sizes(arguments);
        List<OverloadSubject> subjects = subjects(arguments);
        long descriptors = 2L * settings.clients() + OTHER_DESCRIPTORS;
        if (KernelCounters.mostOpenFiles() < descriptors) {
            throw new BenchFailure("open files: at most " + KernelCounters.mostOpenFiles() + " (expected: "
                    + descriptors + "). Raise ulimit -n, or lower --clients.");
        }
        Prerequisites.require(subjects.stream()
                .filter(BenchSubject::isPeer)
                .map(BenchSubject::name)
                .collect(Collectors.toSet()));
        List<String> versions = BenchSubject.versions(subjects);
        QuicheTrustStore.disable();
        var withoutHttp3 = new HashSet<OverloadSubject>();
        var results = new ArrayList<OverloadResult>();
        for (OverloadSubject subject : subjects) {
            if (!subject.hasHttp3()) {
                withoutHttp3.add(subject);
            }
            for (int mebibytes : sizes) {
                OverloadResult result = OverloadRun.measure(subject, mebibytes, settings);
                OverloadReport.details(result)
                        .forEach(line -> BenchProgress.say(OverloadReport.title(result) + ", " + line));
                results.add(result);
            }
        }
        var report = new OverloadReport(results, withoutHttp3);
        BenchOutput.print("overload", arguments, versions, report.tables(), report.misses());
        BenchOutput.writeCsv("overload", arguments, report.csv());
        return results.stream()
                .allMatch(result -> result.subject().isPeer() || result.misses().isEmpty());
    }

    private static List<Integer> sizes(BenchArguments arguments) {
        List<String> words = arguments.words("sizes", "256,512,1024");
        if (words.isEmpty() || !words.stream().allMatch(word -> word.matches("[1-9][0-9]{1,5}"))) {
            throw new BenchUsageException("--sizes: " + words + " (expected: MiB, 10..999999)");
        }
        return words.stream().map(Integer::valueOf).toList();
    }

    private static List<OverloadSubject> subjects(BenchArguments arguments) {
        String given = arguments.text("launcher", "");
        Path launcher = Path.of(given).toAbsolutePath().normalize();
        if (!given.isEmpty() && !(launcher.endsWith("headgate") && Files.isRegularFile(launcher))) {
            throw new BenchUsageException("--launcher: " + given + " (expected: a file named headgate)");
        }
        return BenchSubject.<OverloadSubject>select(
                arguments,
                given.isEmpty() ? BenchOutput.root() : Objects.requireNonNull(launcher.getParent()),
                List.of(new OverloadNginx(), new OverloadHaproxy()),
                "headgate,nginx,haproxy",
                build -> new OverloadHeadgate(build, !given.isEmpty()));
    }
}
