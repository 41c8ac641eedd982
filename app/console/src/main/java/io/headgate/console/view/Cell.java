package io.headgate.console.view;

import io.headgate.console.data.Href;
import io.headgate.console.data.StatusLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value in a table, a card or a list of facts. It is the model of {@code console-cell.html}. */
public record Cell(
        String text,
        String style,
        String tooltip,
        @Nullable Href href,
        String note,
        @Nullable Bar bar,
        List<Button> buttons) {
    static final int MAX_CHARS = 300;

    /** A note may be an error with its advice. */
    private static final int MAX_NOTE_CHARS = 1_000;

    public static final Cell UNKNOWN = styled(Formats.UNKNOWN, "muted");

    /** Positions are percentages of the width. */
    public record Bar(String left, String width, String tone) {}

    private static Cell styled(String text, String style) {
        return new Cell(Formats.line(text, MAX_CHARS), style, "", /* href= */ null, "", /* bar= */ null, List.of());
    }

    /** Returns the text, or a dash if it is empty. */
    public static Cell of(String text) {
        return text.isEmpty() ? UNKNOWN : styled(text, "");
    }

    public static Cell of(long count) {
        return of(Formats.count(count));
    }

    /** Returns a value that needs no attention, such as a zero. */
    public static Cell muted(String text) {
        return styled(text, "muted");
    }

    /** Returns an address, a path or another value that is read character by character. */
    public static Cell code(String text) {
        return text.isEmpty() ? UNKNOWN : verbatim(text);
    }

    /** Like {@link #code}, but empty text stays empty. */
    public static Cell verbatim(String text) {
        return styled(text, "code");
    }

    /** Returns a state. Its word and its symbol carry the meaning, and its color only supports them. */
    public static Cell badge(StatusLevel level, String state) {
        return styled(state, "badge " + Formats.style(level));
    }

    /** Returns a relative time, with the exact one as its tooltip. */
    public static Cell time(@Nullable Instant time, Instant now) {
        return time == null
                ? UNKNOWN
                : new Cell(Formats.relative(time, now), "time", Formats.time(time), null, "", null, List.of());
    }

    /** Returns the time of something that has yet to happen, even if that time has passed. */
    public static Cell due(@Nullable Instant time, Instant now) {
        return time == null || time.isAfter(now)
                ? time(time, now)
                : of("due").withNote("for " + Formats.duration(Duration.between(time, now)));
    }

    /** Returns only buttons, of which there may be none. */
    public static Cell of(List<Button> buttons) {
        return styled("", "").withButtons(buttons);
    }

    public Cell linkedTo(Href target) {
        return new Cell(text, style, tooltip, target, note, bar, buttons);
    }

    /** Adds a second, smaller line, unless it is empty. */
    public Cell withNote(String line) {
        return new Cell(text, style, tooltip, href, Formats.line(line, MAX_NOTE_CHARS), bar, buttons);
    }

    /** Adds a bar below the text. Its ends are fractions of the available width. */
    public Cell withBar(double from, double to, StatusLevel level) {
        double left = Math.clamp(100 * from, 0, 99.5);
        double width = to > from ? Math.clamp(100 * (to - from), 0.5, 100 - left) : 0;
        var placed = new Bar(Formats.compact(left), Formats.compact(width), Formats.style(level));
        return new Cell(text, style, tooltip, href, note, placed, buttons);
    }

    public Cell withButtons(List<Button> all) {
        return new Cell(text, style, tooltip, href, note, bar, all);
    }
}
