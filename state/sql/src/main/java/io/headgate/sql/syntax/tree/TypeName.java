package io.headgate.sql.syntax.tree;

import java.util.List;

/**
 * A type with its modifiers, such as {@code numeric(10, 2)[]}. {@code char} and {@code bit} without a length have the
 * modifier 1, except in a typed literal. An interval's modifiers are PostgreSQL's field mask, then the precision if
 * given. The bits are month 1, year 2, day 3, hour 10, minute 11 and second 12; {@code 0x7FFF} is all fields.
 */
public record TypeName(QualifiedName name, List<Integer> modifiers, boolean array) {
    public int position() {
        return name.position();
    }
}
