package io.headgate.process;

import static io.headgate.telemetry.EventLog.fields;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Writes events as lines on its own thread, so that a full pipe never blocks an event loop. If the reader is too slow,
 * it drops the oldest events and reports how many.
 */
public final class EventWriter implements AutoCloseable {
    /** The time that a shutdown waits for the last lines to be read. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final EventLog log;
    private final PrintWriter out;
    private final EventFormat format;
    private final Thread thread;

    /** Not the node's supervisor: the writer starts before the node, and outlives it. */
    private final TaskSupervisor tasks = new TaskSupervisor();

    /** Starts writing the existing and future events of {@code log}. */
    public EventWriter(EventLog log, PrintWriter out, EventFormat format) {
        this.log = log;
        this.out = out;
        this.format = format;
        // The first virtual thread of a process costs a start 25 ms; this one lives as long as the process.
        thread = Thread.ofPlatform().daemon().name("headgate-events").start(this::run);
    }

    private void run() {
        try {
            long seen = 0;
            while (true) {
                List<NodeEvent> next = log.awaitSince(seen);
                if (next.isEmpty()) {
                    return;
                }
                long before = seen;
                tasks.attempt("events", () -> write(next, before));
                seen = next.getLast().id();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(List<NodeEvent> events, long seen) {
        NodeEvent first = events.getFirst();
        long missed = events.getLast().id() - seen - events.size();
        if (missed > 0) {
            out.println(format.line(new NodeEvent(
                    seen + 1,
                    first.time(),
                    NodeEvent.Kind.LOST,
                    missed + " events were dropped because this output is being read too slowly",
                    fields(Map.entry("events", missed)))));
        }
        events.forEach(event -> out.println(format.line(event)));
        out.flush();
    }

    /** Closes the log and waits until all of it is written, but not for ever. */
    @Override
    public void close() {
        log.close();
        try {
            thread.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
