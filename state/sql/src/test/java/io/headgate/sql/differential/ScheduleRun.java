package io.headgate.sql.differential;

import io.headgate.sql.differential.Schedule.Step;
import io.headgate.sql.differential.StatementOutcome.Failure;
import io.headgate.sql.differential.StatementOutcome.Success;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One execution of a schedule. A step is sent when all earlier ones have ended or are blocked. The steps of a blocked
 * session are postponed until it continues. Confined to one thread.
 */
final class ScheduleRun {
    private static final long POLL_NANOS = 100_000;
    private static final String COPY_DATA = " <<< ";

    private final ConcurrentSessions sessions;
    private final List<Step> steps;
    private final List<String> outcomes;

    /** The number of each session's running step, from 0. */
    private final Map<Character, Integer> running = new TreeMap<>();

    private int firstDoubleWait = -1;

    private ScheduleRun(Schedule schedule, ConcurrentSessions sessions) {
        this.sessions = sessions;
        steps = schedule.stepsAndCommits();
        outcomes = new ArrayList<>(Collections.nCopies(steps.size(), "never ends"));
    }

    static ScheduleRun of(Schedule schedule, ConcurrentSessions sessions) throws IOException {
        var run = new ScheduleRun(schedule, sessions);
        for (String sql : schedule.setup()) {
            run.require(ConcurrentSessions.OBSERVER, sql);
        }
        for (char session : schedule.sessions()) {
            run.require(session, "SET default_transaction_isolation = '" + schedule.level() + "'");
            if (Schedule.startsInBlock(session)) {
                run.require(session, "BEGIN");
            }
        }
        run.runSteps();
        var tables = new ArrayList<String>();
        for (String table : run.running.isEmpty() ? schedule.tables() : List.<String>of()) {
            String query = "SELECT * FROM " + table;
            tables.add(table + " " + describe(query, sessions.run(ConcurrentSessions.OBSERVER, query)));
        }
        run.outcomes.add(String.join("; ", tables));
        return run;
    }

    /**
     * Returns the outcome of each step and of the final commits, and then the contents of the tables. An outcome that
     * starts with {@code after 3:} is of a step that was blocked until the third one.
     */
    List<String> outcomes() {
        return outcomes;
    }

    /** Returns the index of the step after which two sessions were first blocked, or -1. */
    int firstDoubleWait() {
        return firstDoubleWait;
    }

    /** Returns a listing of the steps with Headgate's outcomes where those differ, or "" if none does. */
    static String differences(Schedule schedule, List<String> expected, List<String> actual) {
        if (expected.equals(actual)) {
            return "";
        }
        List<Step> steps = schedule.stepsAndCommits();
        return IntStream.range(0, expected.size())
                .mapToObj(i -> "%3d %s => %s%s"
                        .formatted(
                                i + 1,
                                i < steps.size() ? steps.get(i) : "tables",
                                expected.get(i),
                                expected.get(i).equals(actual.get(i)) ? "" : "\n      HEADGATE => " + actual.get(i)))
                .collect(Collectors.joining("\n", schedule.name() + "\n", "\n"));
    }

    private void require(char session, String sql) throws IOException {
        if (sessions.run(session, sql) instanceof Failure failure) {
            throw new IllegalStateException(sql + ": " + failure);
        }
    }

    private void runSteps() throws IOException {
        var unsent = new ArrayList<>(IntStream.range(0, steps.size()).boxed().toList());
        while (true) {
            Integer next = unsent.stream()
                    .filter(index -> !running.containsKey(steps.get(index).session()))
                    .findFirst()
                    .orElse(null);
            if (next == null) {
                return;
            }
            unsent.remove(/* element */ next);
            runStep(next);
            if (running.size() > 1 && firstDoubleWait < 0) {
                firstDoubleWait = next;
            }
        }
    }

    private void runStep(int index) throws IOException {
        Step step = steps.get(index);
        String[] parts = step.sql().split(COPY_DATA, 2);
        String data = parts.length == 1 ? "" : parts[1].replace(' ', '\n') + "\n";
        running.put(step.session(), index);
        sessions.start(step.session(), new ScriptStep(parts[0], 0, data, /* isMarkedUnsupported= */ false));
        long deadlineNanos = System.nanoTime() + 2 * EnginePair.TIMEOUT.toNanos();
        boolean mustEndOne = step.isAwaited();
        while (true) {
            for (Map.Entry<Character, StatementOutcome> each : sessions.poll().entrySet()) {
                int ended = Objects.requireNonNull(running.remove(each.getKey()));
                String wait = ended == index ? "" : "after " + (index + 1) + ": ";
                outcomes.set(ended, wait + describe(steps.get(ended).sql(), each.getValue()));
                mustEndOne = false;
            }
            if (running.isEmpty() || (!mustEndOne && sessions.areBlocked(running.keySet()))) {
                return;
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new AssertionError("sessions " + running.keySet() + " neither end nor block after " + step);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static String describe(String sql, StatementOutcome outcome) {
        return switch (outcome) {
            case Failure failure -> failure.state().startsWith("XX") ? failure.toString() : failure.state();
            case Success success when success.rows().isEmpty() -> success.tag();
            case Success success -> {
                Stream<String> rows = success.rows().stream()
                        .map(row -> row.stream().map(String::valueOf).collect(Collectors.joining(",", "(", ")")));
                yield (sql.contains("ORDER BY") ? rows : rows.sorted()).collect(Collectors.joining(" "));
            }
        };
    }
}
