package io.headgate.sql.ddl;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.value.text.Utf8Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks that names are free, and generates names as PostgreSQL does. */
final class ObjectNaming {
    private static final Set<String> SYSTEM_COLUMNS = Set.of("tableoid", "cmax", "xmax", "cmin", "xmin", "ctid");

    private final SchemaEdit edit;

    ObjectNaming(SchemaEdit edit) {
        this.edit = edit;
    }

    static boolean isSystemColumn(String name) {
        return SYSTEM_COLUMNS.contains(name);
    }

    static void requireUserColumn(String name) {
        if (isSystemColumn(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_COLUMN, "column name \"" + name + "\" conflicts with a system column name");
        }
    }

    /** Returns whether no relation has a name, or else fails unless {@code ifNotExists}. */
    boolean isRelationFree(String schema, String name, boolean ifNotExists) {
        boolean isFree = edit.catalog().relation(schema, name).isEmpty();
        if (!isFree) {
            edit.failUnless(ifNotExists, SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
        return isFree;
    }

    void requireRelationFree(String schema, String name) {
        isRelationFree(schema, name, /* ifNotExists= */ false);
    }

    /** Fails if a type has a name. The name of an array type can be taken, and then stands for the new type. */
    void requireTypeFree(String schema, String name) {
        if (edit.catalog().type(schema, name).filter(type -> !type.isArray()).isPresent()) {
            throw new SqlException(SqlState.DUPLICATE_OBJECT, "type \"" + name + "\" already exists");
        }
    }

    static void requireConstraintFree(TableDefinition table, String name) {
        if (ObjectLookup.constraints(table).containsKey(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_OBJECT,
                    "constraint \"" + name + "\" for relation \"" + table.name() + "\" already exists");
        }
    }

    /** Returns a name such as {@code orders_id_seq} that no relation has. */
    String relationName(TableDefinition table, List<String> columns, String label) {
        return generate(
                table,
                columns,
                label,
                name -> edit.catalog().relation(table.schema(), name).isPresent());
    }

    /** Returns the given name of a constraint if the table lacks it, or generates one that the schema lacks. */
    String constraintName(
            @Nullable String given, TableDefinition table, List<String> columns, String label, boolean hasIndex) {
        if (given != null) {
            if (hasIndex) {
                requireRelationFree(table.schema(), given);
            }
            requireConstraintFree(table, given);
            return given;
        }
        var taken = new HashSet<String>();
        edit.all(TableDefinition.class).stream()
                .filter(other -> other.schema().equals(table.schema()))
                .forEach(other -> taken.addAll(ObjectLookup.constraints(other).keySet()));
        return generate(
                table,
                columns,
                label,
                name -> taken.contains(name)
                        || (hasIndex
                                && edit.catalog().relation(table.schema(), name).isPresent()));
    }

    private static String generate(
            TableDefinition table, List<String> columns, String label, Predicate<String> isTaken) {
        String middle = String.join("_", columns);
        String name = fit(table.name(), middle, label);
        for (int number = 1; isTaken.test(name); number++) {
            name = fit(table.name(), middle, label + number);
        }
        return name;
    }

    /** Joins the parts of a name, and shortens the longer of the first two until it fits. */
    private static String fit(String first, String middle, String label) {
        int room = SqlLimits.MAX_NAME_BYTES - label.length() - (middle.isEmpty() ? 1 : 2);
        int middleBytes = Math.min(Utf8Text.length(middle), Math.max(room / 2, room - Utf8Text.length(first)));
        String start = Identifiers.truncate(first, room - middleBytes);
        return start + (middle.isEmpty() ? "" : "_" + Identifiers.truncate(middle, middleBytes)) + "_" + label;
    }

    /** Returns names in which repetitions are numbered. */
    static List<String> distinct(List<String> names) {
        var result = new ArrayList<String>();
        for (String name : names) {
            String free = name;
            for (int number = 1; result.contains(free); number++) {
                free = name + number;
            }
            result.add(free);
        }
        return result;
    }
}
