package io.headgate.http;

import java.util.BitSet;
import java.util.List;

/** A node in the syntax tree of a regular expression over bytes. */
sealed interface RegexNode {
    /** One octet of a set. */
    record One(BitSet octets) implements RegexNode {}

    /** One after the other; without parts the empty text. */
    record Sequence(List<RegexNode> parts) implements RegexNode {}

    /** Any of them. */
    record Choice(List<RegexNode> parts) implements RegexNode {}

    /** {@code min..max} times in a row. */
    record Repeat(RegexNode part, int min, int max) implements RegexNode {
        static final int ENDLESS = Integer.MAX_VALUE;
    }
}
