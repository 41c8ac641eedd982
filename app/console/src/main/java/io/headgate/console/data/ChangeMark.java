package io.headgate.console.data;

import java.time.Instant;
import java.util.List;

/**
 * A change that charts mark, because it may explain what they show.
 *
 * @param detail the changed objects or the reason; may be empty
 * @param author empty if unknown
 * @param objects the ids of the changed objects; empty if unknown
 */
public record ChangeMark(
        Instant time, Kind kind, String title, String detail, String author, Href link, List<String> objects) {
    public ChangeMark(Instant time, Kind kind, String title, String detail, String author, Href link) {
        this(time, kind, title, detail, author, link, List.of());
    }

    /** The kinds of change, each of which has its own symbol. */
    public enum Kind {
        CONFIGURATION,
        DRAIN,
        ROLLOUT
    }
}
