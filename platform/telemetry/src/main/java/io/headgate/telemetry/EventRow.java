package io.headgate.telemetry;

import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.fields;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.word;

import java.util.Arrays;

/**
 * The columns that operators see of a {@link NodeEvent}. It is a separate class so that start-up, which publishes
 * events before anything reads them, does not load it.
 */
public final class EventRow {
    public static final Relation<NodeEvent> RELATION = Relation.<NodeEvent>of("Event")
            .with(
                    count("id", "Sequence number, starting at 1 in each process.", NodeEvent::id),
                    time("time", "Time of the event.", NodeEvent::time),
                    word(
                            "kind",
                            "Kind of event.",
                            Arrays.stream(NodeEvent.Kind.values())
                                    .map(NodeEvent.Kind::code)
                                    .toList(),
                            event -> event.kind().code()),
                    text("message", "One-sentence description of the event.", NodeEvent::message),
                    fields("fields", "The values in the message, as structured fields.", NodeEvent::fields));

    private EventRow() {}
}
