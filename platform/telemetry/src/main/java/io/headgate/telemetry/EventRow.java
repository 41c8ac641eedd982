package io.headgate.telemetry;

import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.fields;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.word;

import java.util.Arrays;

/** What operators see of a {@link NodeEvent}. Apart from it, as a start has events to tell and nobody who asks yet. */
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
