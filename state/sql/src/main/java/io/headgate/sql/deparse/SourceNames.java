package io.headgate.sql.deparse;

import io.headgate.sql.bind.text.QueryNotes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The names under which the items of {@code FROM} are printed. One that an enclosing query uses gets a number. */
final class SourceNames {
    private final Map<QueryNotes.Source, String> names = new HashMap<>();

    /** A view's rule has these two entries in PostgreSQL. */
    private final Set<String> inUse = new HashSet<>(Set.of("old", "new"));

    String declare(QueryNotes.Source source) {
        String name = QueryNotes.addUnique(source.name(), inUse);
        names.put(source, name);
        return name;
    }

    void release(String name) {
        inUse.remove(name);
    }

    String of(QueryNotes.Source source) {
        return names.getOrDefault(source, source.name());
    }
}
