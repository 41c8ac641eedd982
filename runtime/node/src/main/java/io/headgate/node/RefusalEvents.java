package io.headgate.node;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.configuration.Refusals;
import io.headgate.configuration.yaml.Problem;
import io.headgate.node.status.NodeState;
import io.headgate.telemetry.Event;
import io.headgate.telemetry.EventLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Makes events of what is wrong with a file, and not too many. Confined to one thread at a time. */
public final class RefusalEvents implements Refusals {
    private final Path file;
    private final EventLog events;

    /** Problems of the file being read that have become events. */
    private int reported;

    public RefusalEvents(Path file, EventLog events) {
        this.file = file;
        this.events = events;
    }

    /** What was reported did not refuse the file. */
    void accepted() {
        reported = 0;
    }

    @Override
    public void report(Problem problem) {
        reported++;
        if (reported <= NodeState.Rejected.MAX_PROBLEMS) {
            events.publish(
                    Event.Kind.PROBLEM,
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
            events.publish(Event.Kind.PROBLEM, "and " + more + " more: headgate check " + file);
        } else if (reported == 0) {
            problems.forEach(problem -> events.publish(Event.Kind.PROBLEM, problem));
        }
        reported = 0;
        events.publish(
                Event.Kind.REJECTED,
                file + ": not applied; " + (revision == 0 ? "nothing" : "revision " + revision) + " stays in force",
                fields(entry("file", file.toString()), entry("revision", revision)));
    }
}
