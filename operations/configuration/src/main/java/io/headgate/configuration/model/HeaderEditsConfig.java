package io.headgate.configuration.model;

import java.util.List;

/**
 * The configured changes to HTTP headers, applied in this order: remove, set, add. Names are lower case and never
 * hop-by-hop; values contain no control characters.
 *
 * @param set replaces all fields of that name
 * @param add appends a field
 * @param remove removes all fields of that name
 */
public record HeaderEditsConfig(List<Field> set, List<Field> add, List<String> remove) {

    public HeaderEditsConfig {
        set = List.copyOf(set);
        add = List.copyOf(add);
        remove = List.copyOf(remove);
    }

    /** A header field. */
    public record Field(String name, String value) {}
}
