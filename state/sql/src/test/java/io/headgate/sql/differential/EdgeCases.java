package io.headgate.sql.differential;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.FactTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The values of each type that are most likely to show a defect, from {@code literals.tsv}. Immutable. */
final class EdgeCases {
    private final Map<DataType, List<String>> literals = new LinkedHashMap<>();

    EdgeCases() {
        for (String[] row : FactTable.rows(getClass(), "literals.tsv")) {
            DataType type = Types.byName(row[0]).orElseThrow();
            Stream.of(row)
                    .skip(1)
                    .map(text -> "'" + text.replace("'", "''") + "'::" + sqlName(type))
                    .forEach(literals.computeIfAbsent(type, _ -> new ArrayList<>())::add);
        }
    }

    static String sqlName(DataType type) {
        return '"' + type.name() + '"';
    }

    Set<DataType> types() {
        return Collections.unmodifiableSet(literals.keySet());
    }

    /** Returns constants with a cast to their type, none of them null. */
    List<String> of(DataType type) {
        return Collections.unmodifiableList(Objects.requireNonNull(literals.get(type)));
    }

    /** Returns one of the constants, or sometimes null. */
    String pick(DataType type, Dice dice) {
        return dice.oneIn(30) ? "NULL::" + sqlName(type) : dice.pick(of(type));
    }
}
