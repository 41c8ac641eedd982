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
                    count("id", "1 for the first event of a process, then one more for each.", NodeEvent::id),
                    time("time", "When it happened.", NodeEvent::time),
                    word(
                            "kind",
                            "What sort of event it is.",
                            Arrays.stream(NodeEvent.Kind.values())
                                    .map(NodeEvent.Kind::code)
                                    .toList(),
                            event -> event.kind().code()),
                    text("message", "What happened, in one sentence.", NodeEvent::message),
                    fields("fields", "What the message is made of, for programs.", NodeEvent::fields));

    private EventRow() {}
}
