package io.headgate.bench.overload;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchUsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of the benchmark that all its runs share.
 *
 * @param pauseSeconds the mean time until a client is replaced, and the duration of the ramp-up
 * @param logs the directory that keeps the subjects' logs; null to delete them
 */
record OverloadSettings(
        int seconds,
        int settleSeconds,
        int clients,
        int pauseSeconds,
        List<ClientProtocol> protocols,
        List<ClientKind> kinds,
        Path parentCgroup,
        Path scratch,
        @Nullable Path logs,
        boolean isVerbose) {

    static OverloadSettings of(BenchArguments arguments) throws IOException {
        String logs = arguments.text("logs", "");
        return new OverloadSettings(
                arguments.number("seconds", /* minimum= */ 5, 600),
                arguments.number("settle", /* minimum= */ 1, 30),
                arguments.number("clients", /* minimum= */ 0, 5000),
                arguments.number("pause", /* minimum= */ 1, 60),
                select(arguments, "protocols", List.of(ClientProtocol.values())),
                select(arguments, "kinds", List.of(ClientKind.values())),
                Path.of(arguments.text("cgroup", MemoryCgroup.own().toString())),
                Path.of(arguments.text(
                                "folder",
                                BenchOutput.root().resolve("bench/target").toString()))
                        .toAbsolutePath(),
                logs.isEmpty() ? null : Files.createDirectories(Path.of(logs)),
                arguments.flag("verbose"));
    }

    /** Returns the choices whose names begin with one of the option's words; all without the option. */
    private static <T> List<T> select(BenchArguments arguments, String option, List<T> all) {
        List<String> words = arguments.words(option, "");
        for (String word : words) {
            if (all.stream().noneMatch(choice -> choice.toString().startsWith(word))) {
                throw new BenchUsageException("--" + option + ": " + word + " (expected: a prefix of " + all + ")");
            }
        }
        return all.stream()
                .filter(choice -> words.isEmpty() || words.stream().anyMatch(choice.toString()::startsWith))
                .toList();
    }
}
