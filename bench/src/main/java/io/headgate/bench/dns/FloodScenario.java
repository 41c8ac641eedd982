package io.headgate.bench.dns;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.load.DatagramLoad;
import io.headgate.bench.load.LoadPacing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Measures how many queries for existing names a signed zone answers while it gets more queries for random names than
 * it can sign denials for. Unlike in the other rows, an unanswered query is the result and not an error.
 */
final class FloodScenario {
    static final String TITLE = "flood";

    /** Several times what one core can sign, and well below what it can answer from memory. */
    private static final DnsScenario ROW = new DnsScenario(
            TITLE,
            new DnsDataset.Signed(1_000, /* existingPercent= */ 5),
            /* subnet= */ false,
            new LoadPacing.Fixed(80_000));

    private final List<Flooded> results = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private record Flooded(String subject, double existingPercent, double askedPerSecond, double deniedPerSecond) {}

    void run(List<DnsSubject> subjects, RoundRunner rounds, Path folder) throws IOException, InterruptedException {
        var running = new ArrayList<DnsServerProcess>();
        try {
            for (var subject : subjects) {
                if (subject.serves(ROW)) {
                    running.add(DnsServerProcess.start(subject, ROW, folder));
                    running.getLast().awaitAnswer();
                    int warmUp = rounds.arguments().number("warmup", /* minimum= */ 1, subject.warmUpSeconds());
                    BenchProgress.say(TITLE + " " + subject.name() + " warms up for " + warmUp + " s");
                    flood(running.getLast(), /* round= */ 0, warmUp);
                }
            }
            for (int round = 1; round <= rounds.count(); round++) {
                for (var server : running) {
                    Flooded result = flood(server, round, rounds.seconds());
                    results.add(result);
                    BenchProgress.say(String.format(
                            Locale.ROOT,
                            "%s %s round %d of %d: %.2f%% of the existing names answered",
                            TITLE,
                            result.subject(),
                            round,
                            rounds.count(),
                            result.existingPercent()));
                }
            }
        } finally {
            for (var server : running) {
                server.close();
            }
        }
    }

    private Flooded flood(DnsServerProcess server, int round, int seconds) throws IOException {
        var verifier = SignatureVerifier.of(server.port());
        var queries = new SignedWorkload((DnsDataset.Signed) ROW.content());
        try (var load =
                DatagramLoad.open(server.port(), queries, ROW.pace(), /* clients= */ 1, /* window= */ 1, round)) {
            load.go(TimeUnit.SECONDS.toNanos(seconds));
        }
        String subject = server.subject().name();
        queries.problems(verifier).forEach(problem -> problems.add(TITLE + " " + subject + ": " + problem));
        return new Flooded(
                subject,
                100 * queries.existingShare(),
                (double) queries.missingAsked() / seconds,
                (double) queries.missingAnswered() / seconds);
    }

    List<String> problems() {
        return problems;
    }

    ResultTable table() {
        return new ResultTable(
                /* labels= */ 1,
                List.of(TITLE, "existing names answered, %", "random names per second", "of them denied"),
                results.stream()
                        .map(Flooded::subject)
                        .distinct()
                        .map(subject -> List.of(
                                subject,
                                spread(subject, Flooded::existingPercent).text(/* decimals= */ 2),
                                spread(subject, Flooded::askedPerSecond).text(/* decimals= */ 0),
                                spread(subject, Flooded::deniedPerSecond).text(/* decimals= */ 0)))
                        .toList());
    }

    private MinMedianMax spread(String subject, ToDoubleFunction<Flooded> value) {
        return MinMedianMax.of(results.stream()
                .filter(result -> result.subject().equals(subject))
                .mapToDouble(value)
                .toArray());
    }
}
