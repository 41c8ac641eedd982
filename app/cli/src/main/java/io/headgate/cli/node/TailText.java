package io.headgate.cli.node;

import io.headgate.base.Json;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.systables.tail.TailedRequest;
import io.headgate.telemetry.DisplayText;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the requests and notices of {@code headgate tail} for a terminal. Stateless. */
final class TailText {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** A shorter phase, such as taking a pooled connection, would only lengthen the line. */
    private static final double MIN_PHASE_MILLIS = 0.1;

    private TailText() {}

    /** Returns a request's line, and with {@code withSteps} one more for each step. Control characters are escaped. */
    static List<String> lines(TailedRequest request, boolean withSteps) {
        Stream<String> steps = withSteps ? request.steps().stream().map(TailText::step) : Stream.empty();
        return Stream.concat(Stream.of(line(request)), steps)
                .map(DisplayText::text)
                .toList();
    }

    private static String line(TailedRequest request) {
        var line = new StringJoiner(" ");
        line.add(TIME.format(request.time())).add(request.node()).add(request.client());
        line.add(request.status() == 0 ? "---" : Integer.toString(request.status()));
        line.add(millis(request.durationMillis())).add(request.requestLine());
        field(line, "route", request.route());
        field(line, "endpoint", request.endpoint());
        field(line, "cache", request.cache());
        field(line, "cache-detail", request.cacheDetail());
        field(line, "attempts", request.attempts() > 1 ? Integer.toString(request.attempts()) : null);
        request.phaseMillis()
                .forEach((phase, millis) -> field(line, phase, millis < MIN_PHASE_MILLIS ? null : millis(millis)));
        field(line, "user", request.user());
        field(line, "trace", request.traceId());
        field(line, "reason", request.reason());
        field(line, "detail", request.detail());
        return line.toString();
    }

    /** Quotes a value that could otherwise pass for several fields. */
    private static void field(StringJoiner line, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            line.add(name + "=" + (value.contains(" ") || value.contains("\"") ? Json.quoted(value) : value));
        }
    }

    private static String step(TailedRequest.Step step) {
        return String.format(
                        Locale.ROOT,
                        "  %9s %9s  %-10s  %s",
                        "+" + millis(step.startMillis()),
                        millis(step.durationMillis()),
                        step.phase(),
                        step.description())
                .stripTrailing();
    }

    private static String millis(double millis) {
        return millis >= 10_000
                ? String.format(Locale.ROOT, "%.1fs", millis / 1_000)
                : String.format(Locale.ROOT, millis < 100 ? "%.1fms" : "%.0fms", millis);
    }

    /**
     * Returns the notices about what has changed with a poll.
     *
     * @param previous null for the first poll
     */
    static List<String> notices(@Nullable TailUpdate previous, TailUpdate update) {
        List<String> notices = new ArrayList<>();
        TailUpdate before = previous != null && previous.since().equals(update.since()) ? previous : null;
        if (previous != null && before == null) {
            notices.add("The tail was interrupted, and has started again. Requests may be missing.");
        }
        if (before == null || !before.nodes().equals(update.nodes())) {
            int nodes = update.nodes().size();
            notices.add("Watching " + nodes + (nodes == 1 ? " node." : " nodes."));
        }
        update.missing().stream()
                .filter(node -> before == null || !before.missing().contains(node))
                .forEach(node -> notices.add("Missing node " + node.node() + ": " + node.reason()));
        update.warnings().stream()
                .filter(warning -> before == null || !before.warnings().contains(warning))
                .forEach(notices::add);
        long matched = update.matched() - (before == null ? 0 : before.matched());
        if (matched > update.requests().size()) {
            notices.add("Sampled " + update.requests().size() + " of " + matched
                    + " matching requests; rare statuses and durations are kept first.");
        }
        return notices;
    }
}
