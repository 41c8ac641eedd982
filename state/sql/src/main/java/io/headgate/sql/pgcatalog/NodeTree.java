package io.headgate.sql.pgcatalog;

import io.headgate.sql.error.SqlException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of {@code pg_node_tree}. It refers to a stored expression instead of containing it, so that a scan of a
 * catalog binds nothing and {@code pg_get_expr} can print it for the caller's search path.
 *
 * @param member the number of a column or the oid of a check constraint, otherwise 0
 */
record NodeTree(Kind kind, int relation, int member) {
    private static final Pattern TEXT =
            Pattern.compile("\\{(DEFAULT|CHECK|KEYS|PREDICATE|QUERY) (\\d{1,10}) (\\d{1,10})}");

    /** The places in which expressions are stored. */
    enum Kind {
        DEFAULT,
        CHECK,
        KEYS,
        PREDICATE,
        QUERY
    }

    static NodeTree parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw SqlException.unsupported("input of type pg_node_tree");
        }
        return new NodeTree(Kind.valueOf(parts.group(1)), (int) Long.parseLong(parts.group(2)), (int)
                Long.parseLong(parts.group(3)));
    }

    @Override
    public String toString() {
        return "{" + kind + " " + relation + " " + member + "}";
    }
}
