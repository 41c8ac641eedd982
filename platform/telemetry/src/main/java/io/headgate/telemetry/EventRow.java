package io.headgate.telemetry;

import static io.headgate.telemetry.Column.count;
import static io.headgate.telemetry.Column.fields;
import static io.headgate.telemetry.Column.text;
import static io.headgate.telemetry.Column.time;
import static io.headgate.telemetry.Column.word;

import java.util.Arrays;

/** What operators see of an {@link Event}. Apart from it, as a start has events to tell and nobody who asks yet. */
public final class EventRow {
    public static final Relation<Event> RELATION = Relation.<Event>of("Event")
            .with(
                    count("id", "1 for the first event of a process, then one more for each.", Event::id),
                    time("time", "When it happened.", Event::time),
                    word(
                            "kind",
                            "What sort of event it is.",
                            Arrays.stream(Event.Kind.values())
                                    .map(Event.Kind::code)
                                    .toList(),
                            event -> event.kind().code()),
                    text("message", "What happened, in one sentence.", Event::message),
                    fields("fields", "What the message is made of, for programs.", Event::fields));

    private EventRow() {}
}
