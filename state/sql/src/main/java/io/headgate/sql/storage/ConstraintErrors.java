package io.headgate.sql.storage;

import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.Utf8Text;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The errors for violated constraints, with the wording and the fields that clients match on. */
final class ConstraintErrors {
    /** The characters of a value in a detail. */
    private static final int SHOWN = 64;

    private ConstraintErrors() {}

    static SqlException notNull(
            ValueContext context, TableDefinition table, ColumnDefinition column, @Nullable Object[] row) {
        return new SqlException(
                        SqlState.NOT_NULL_VIOLATION,
                        "null value in column \"" + column.name() + "\" of relation \"" + table.name()
                                + "\" violates not-null constraint")
                .withDetail(failingRow(context, table, row))
                .withSubject(new SqlException.Subject(table.schema(), table.name(), column.name(), null));
    }

    static SqlException check(
            ValueContext context, TableDefinition table, CheckConstraint check, @Nullable Object[] row) {
        return violation(
                        SqlState.CHECK_VIOLATION,
                        table,
                        check.name(),
                        "new row for relation \"" + table.name() + "\" violates check constraint \"" + check.name()
                                + "\"")
                .withDetail(failingRow(context, table, row));
    }

    static SqlException duplicateKey(
            ValueContext context, TableDefinition table, IndexDefinition index, List<@Nullable Object> values) {
        var names = new StringJoiner(", ");
        var shown = new StringJoiner(", ");
        for (int i = 0; i < values.size(); i++) {
            IndexKey key = index.keys().get(i);
            names.add(
                    key.expressionSql() == null
                            ? Identifiers.quote(table.column(key.column()).name())
                            : key.expressionSql());
            shown.add(format(context, key.type(), values.get(i)));
        }
        return violation(
                        SqlState.UNIQUE_VIOLATION,
                        table,
                        index.name(),
                        "duplicate key value violates unique constraint \"" + index.name() + "\"")
                .withDetail("Key (" + names + ")=(" + shown + ") already exists.");
    }

    static SqlException notUnique(TableDefinition table, IndexDefinition index) {
        return violation(
                        SqlState.UNIQUE_VIOLATION,
                        table,
                        index.name(),
                        "could not create unique index \"" + index.name() + "\"")
                .withDetail("Some rows have the same key.");
    }

    static SqlException noParent(
            ValueContext context,
            TableDefinition child,
            ForeignKeyConstraint key,
            TableDefinition parent,
            List<@Nullable Object> values) {
        return violation(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        child,
                        key.name(),
                        "insert or update on table \"" + child.name() + "\" violates foreign key constraint \""
                                + key.name() + "\"")
                .withDetail(
                        values.contains(null)
                                ? "With MATCH FULL, either all values of the key are null or none."
                                : key(context, child, key.columns(), values) + " is not present in table \""
                                        + parent.name() + "\".");
    }

    static SqlException stillReferenced(
            ValueContext context,
            TableDefinition child,
            ForeignKeyConstraint key,
            TableDefinition parent,
            List<@Nullable Object> values) {
        return violation(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        child,
                        key.name(),
                        "update or delete on table \"" + parent.name() + "\" violates foreign key constraint \""
                                + key.name() + "\" on table \"" + child.name() + "\"")
                .withDetail(key(context, parent, key.parentColumns(), values) + " is still referenced from table \""
                        + child.name() + "\".");
    }

    private static SqlException violation(SqlState state, TableDefinition table, String constraint, String message) {
        return new SqlException(state, message)
                .withSubject(new SqlException.Subject(table.schema(), table.name(), null, constraint));
    }

    private static String key(
            ValueContext context, TableDefinition table, List<Integer> columns, List<@Nullable Object> values) {
        var names = new StringJoiner(", ");
        var shown = new StringJoiner(", ");
        for (int i = 0; i < columns.size(); i++) {
            ColumnDefinition column = table.column(columns.get(i));
            names.add(column.name());
            shown.add(format(context, column.type(), values.get(i)));
        }
        return "Key (" + names + ")=(" + shown + ")";
    }

    private static String failingRow(ValueContext context, TableDefinition table, @Nullable Object[] row) {
        var shown = new StringJoiner(", ", "Failing row contains (", ").");
        for (int i = 0; i < table.columns().size(); i++) {
            String text = format(context, table.columns().get(i).type(), row[i]);
            String cut = Utf8Text.truncate(text, SHOWN);
            shown.add(cut.length() < text.length() ? cut + "..." : text);
        }
        return shown.toString();
    }

    private static String format(ValueContext context, DataType type, @Nullable Object value) {
        return value == null ? "null" : type.codec().format(value, context);
    }
}
