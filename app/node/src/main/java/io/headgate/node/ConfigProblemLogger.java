package io.headgate.node;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.configuration.ReloadListener;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.node.status.NodeState;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Logs the outcome of a reload: the active revision, or a bounded number of events for the problems of a rejected file.
 * Confined to one thread at a time.
 */
public final class ConfigProblemLogger implements ReloadListener {
    private final Path file;
    private final EventLog events;

    /** Problems of the file being read that have become events. */
    private int reported;

    public ConfigProblemLogger(Path file, EventLog events) {
        this.file = file;
        this.events = events;
    }

    /** What was reported did not refuse the file. */
    void accepted() {
        reported = 0;
    }

    /** Logs that every part of the node serves a revision. */
    void applied(long revision) {
        events.publish(
                NodeEvent.Kind.APPLIED, "revision " + revision + " is active", fields(entry("revision", revision)));
    }

    @Override
    public void report(ConfigProblem problem) {
        reported++;
        if (reported <= NodeState.Rejected.MAX_PROBLEMS) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    problem.toString(),
                    fields(
                            entry("file", problem.at().file()),
                            entry("line", (long) problem.at().line()),
                            entry("column", (long) problem.at().column()),
                            entry("severity", problem.severity().name().toLowerCase(Locale.ROOT)),
                            entry("key", problem.key())));
        }
    }

    @Override
    public void refused(List<String> problems, long revision) {
        int more = reported - NodeState.Rejected.MAX_PROBLEMS;
        if (more > 0) {
            events.publish(
                    NodeEvent.Kind.PROBLEM, "and " + more + " more; to list them all, run headgate check " + file);
        } else if (reported == 0) {
            problems.forEach(problem -> events.publish(NodeEvent.Kind.PROBLEM, problem));
        }
        reported = 0;
        events.publish(
                NodeEvent.Kind.REJECTED,
                file + ": not applied" + (revision == 0 ? "" : "; revision " + revision + " remains active"),
                fields(entry("file", file.toString()), entry("revision", revision)));
    }
}
