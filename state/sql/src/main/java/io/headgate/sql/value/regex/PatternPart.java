package io.headgate.sql.value.regex;

import java.util.List;

/**
 * A piece of a pattern that gets its own share of a match. Its paths in the automaton lead from {@code entry} to
 * {@code exit}, and no edge of the piece leads into the one or out of the other.
 */
record PatternPart(int entry, int exit, PatternTraits traits, Structure structure) {
    /** The way in which a part divides its share. */
    sealed interface Structure {}

    /** A part without groups and back references. */
    record Opaque() implements Structure {}

    record Capture(int number, PatternPart body) implements Structure {}

    /** Parts in sequence. The exit of one is the entry of the next. */
    record Concatenation(List<PatternPart> parts) implements Structure {}

    record Choice(List<PatternPart> branches) implements Structure {}

    record Iteration(PatternPart body, int min, int max) implements Structure {}

    /** The text of a group, repeated. */
    record Copies(int group, int min, int max) implements Structure {}
}
