package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The name of a relation, type, function, operator or collation: {@code [[database.]schema.]name}. */
public record QualifiedName(
        @Nullable String database, @Nullable String schema, String name, int position) {
    public static QualifiedName of(String name, int position) {
        return new QualifiedName(null, null, name, position);
    }

    /** Returns a name in {@code pg_catalog}. */
    public static QualifiedName system(String name, int position) {
        return new QualifiedName(null, "pg_catalog", name, position);
    }

    /** Returns the name with the given parts, of which there are one to three. */
    public static QualifiedName of(List<String> parts, int position) {
        int count = parts.size();
        return new QualifiedName(
                count > 2 ? parts.get(count - 3) : null,
                count > 1 ? parts.get(count - 2) : null,
                parts.getLast(),
                position);
    }

    /** Returns the parts without quotes, as error messages show them. */
    @Override
    public String toString() {
        return (database == null ? "" : database + ".") + (schema == null ? "" : schema + ".") + name;
    }
}
