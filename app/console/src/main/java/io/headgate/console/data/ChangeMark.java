package io.headgate.console.data;

import java.time.Instant;

/**
 * A change that charts mark, because it may explain what they show.
 *
 * @param detail the changed objects or the reason; may be empty
 * @param author empty if unknown
 */
public record ChangeMark(Instant time, Kind kind, String title, String detail, String author, Href link) {
    /** The kinds of change, each of which has its own symbol. */
    public enum Kind {
        CONFIGURATION,
        DRAIN,
        ROLLOUT
    }
}
