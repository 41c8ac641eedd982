package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.server.reference.WebsiteVisitors.Failure;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code tests/reference --rollouts}: applies changes to a website under load, each to the same revision, and judges
 * their rollouts by what {@code headgate apply} reports and what clients see. Confined to the main thread.
 */
final class ReferenceRollouts {
    /** The time from the first to the last failure. It depends on the machine's load, so it is only reported. */
    private static final Duration TARGET = Duration.ofSeconds(15);

    /** The time without failures after which clients count as served. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    /** The same after a failed health check: DNS returns a site again only after {@code rise}, which is 10 s. */
    private static final Duration QUIET_AFTER_OUTAGE = QUIET.plusSeconds(10);

    private static final int API_MILLIS = 20;
    private static final String ROW = "%-23s %-9s %-23s %6s %7s %7s  %s";
    private static final String STOPPED = "stopped beforehand";
    private static final Pattern ROLLED_BACK = Pattern.compile("rolled back in stage \\d+");
    private static final Pattern GATE = Pattern.compile("failed the gate (\\S+)");
    private static final Pattern PROMOTED = Pattern.compile("is promoted to revision (\\d+)");

    private final ReferenceDeployment deployment;
    private final Path logs;
    private final List<String> table = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final List<WebsiteChange> late = new ArrayList<>();

    ReferenceRollouts(ReferenceDeployment deployment, Path logs) {
        this.deployment = deployment;
        this.logs = logs;
    }

    /** Prints the table, and returns whether every change had its expected outcome. */
    boolean run(List<WebsiteChange> changes) throws Exception {
        progress("adding the website");
        startBackends();
        deployment.run("office", "website-files && cp ../bin/www.yaml .");
        commit("apply www.yaml --carry --emergency");
        var visitors = new WebsiteVisitors(Path.of("public-ca.pem"), logs.resolve("visitors.log"));
        visitors.start();
        awaitService(visitors, QUIET);
        long startNanos = System.nanoTime();
        for (int i = 0; i < changes.size(); i++) {
            progress("%d/%d %s".formatted(i + 1, changes.size(), changes.get(i)));
            test(changes.get(i), visitors);
        }
        return report(visitors.requestsAtEast() * 1e9 / (System.nanoTime() - startNanos));
    }

    /** The backends run until the process exits. */
    private static void startBackends() {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        for (int port : List.of(9201, 9202)) {
            serve(port, request -> request.path().equals("/") ? Reply.of(200, "page") : Reply.of(404));
        }
        for (int port : List.of(9301, 9302, 9303)) {
            serve(port, request -> {
                Thread.sleep(API_MILLIS);
                return request.path().startsWith("/v1/") ? Reply.of(200, "[]") : Reply.of(404);
            });
        }
    }

    private static void serve(int port, StubBackend.Handler handler) {
        var _ = StubBackend.start(
                new InetSocketAddress("10.3.1.10", port),
                request -> request.path().equals("/healthz") ? Reply.of(200) : handler.handle(request));
    }

    private void commit(String arguments) throws IOException {
        Run run = deployment.headgate(arguments + " --wait 1m");
        if (run.exitCode() != 0) {
            throw new AssertionError("headgate " + arguments + " failed: " + run.err());
        }
    }

    private void awaitService(WebsiteVisitors visitors, Duration quiet) throws Exception {
        long sinceNanos = System.nanoTime();
        deployment.await(
                "the website to serve its clients",
                () -> System.nanoTime() - sinceNanos >= quiet.toNanos()
                        && visitors.sinceLastFailure().compareTo(quiet) >= 0);
    }

    private void test(WebsiteChange change, WebsiteVisitors visitors) throws Exception {
        Files.writeString(Path.of(change + ".yaml"), change.applyTo(Files.readString(Path.of("www.yaml"))));
        String command = "apply " + change + ".yaml --carry";
        var _ = visitors.takeFailures();
        long startNanos = System.nanoTime();
        Run result = deployment.headgate(command + change.options());
        Duration applying = Duration.ofNanos(System.nanoTime() - startNanos);
        Matcher promoted = PROMOTED.matcher(result.err());
        if (promoted.find()) {
            long base = Long.parseLong(promoted.group(1)) - 1;
            commit("rollback " + base);
        }
        awaitService(visitors, change == WebsiteChange.WRONG_HEALTH_CHECK ? QUIET_AFTER_OUTAGE : QUIET);
        List<Failure> failures = visitors.takeFailures().stream()
                .filter(failure -> !change.removes(failure.target()))
                .toList();
        String outcome = outcome(result);
        if (outcome.equals(STOPPED)
                && deployment.headgate(command + " --emergency --dry-run").exitCode() != 0) {
            outcome = "invalid";
        }
        judge(change, outcome, failures);
        addRow(change, outcome, failures, applying, gate(result));
    }

    private static String outcome(Run result) {
        Matcher rolledBack = ROLLED_BACK.matcher(result.err());
        if (result.exitCode() == 1 && rolledBack.find()) {
            return rolledBack.group();
        }
        if (result.exitCode() == 0) {
            return PROMOTED.matcher(result.err()).find() ? "promoted" : "applied directly";
        }
        return result.exitCode() == 1 && !result.err().contains("measuring the baseline")
                ? STOPPED
                : "exit code " + result.exitCode();
    }

    private static String gate(Run result) {
        return GATE.matcher(result.err())
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse("");
    }

    private void judge(WebsiteChange change, String outcome, List<Failure> failures) {
        List<String> expected = change.isHarmful() ? List.of(STOPPED, "rolled back in stage 1") : List.of("promoted");
        if (!expected.contains(outcome)) {
            violations.add(change + ": " + outcome + " (expected: " + String.join(" or ", expected) + ")");
            return;
        }
        long unexpected = failures.stream()
                .filter(failure ->
                        !outcome.startsWith("rolled back") || !failure.site().equals("east"))
                .count();
        if (unexpected > 0) {
            violations.add(change + ": " + unexpected + " requests failed outside a first stage that was rolled back");
        }
    }

    private void addRow(WebsiteChange change, String outcome, List<Failure> failures, Duration applying, String gate) {
        Duration harm = failures.isEmpty()
                ? Duration.ZERO
                : Duration.ofNanos(
                        failures.getLast().nanos() - failures.getFirst().nanos());
        if (harm.compareTo(TARGET) > 0) {
            late.add(change);
        }
        progress("  " + outcome + "; " + failures.size() + " requests failed in " + seconds(harm));
        table.add(ROW.formatted(
                change,
                change.isHarmful() ? "harmful" : "harmless",
                outcome,
                failures.size(),
                failures.isEmpty() ? "-" : seconds(harm),
                seconds(applying),
                gate));
    }

    private boolean report(double requestsPerSecond) {
        System.out.println();
        table.addFirst(ROW.formatted("CHANGE", "KIND", "OUTCOME", "FAILED", "HARM", "APPLY", "GATE"));
        table.forEach(row -> System.out.println(row.stripTrailing()));
        System.out.printf(Locale.ROOT, "%nthe canary received %.0f requests a second%n", requestsPerSecond);
        System.out.println("target of " + TARGET.toSeconds() + " s from the first to the last failure: "
                + (late.isEmpty() ? "met" : "missed by " + late));
        System.out.println(violations.isEmpty() ? "PASSED" : "FAILED: " + String.join("\nFAILED: ", violations));
        return violations.isEmpty();
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }
}
