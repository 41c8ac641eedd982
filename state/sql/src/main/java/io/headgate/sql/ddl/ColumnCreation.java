package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.StoredKind;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Defines columns, with their defaults and sequences. */
final class ColumnCreation {
    private static final Map<String, DataType> SERIALS = Map.ofEntries(
            Map.entry("smallserial", Types.INT2),
            Map.entry("serial2", Types.INT2),
            Map.entry("serial", Types.INT4),
            Map.entry("serial4", Types.INT4),
            Map.entry("bigserial", Types.INT8),
            Map.entry("serial8", Types.INT8));

    private final SchemaEdit edit;

    ColumnCreation(SchemaEdit edit) {
        this.edit = edit;
    }

    /** Returns a column with its type and nullability. */
    ColumnDefinition declare(int number, TableElement.Column column) {
        DataType serial = serialType(column.type());
        if (serial != null) {
            if (column.type().array()) {
                throw SqlException.unsupported("an array of serial")
                        .at(column.type().position());
            }
            if (column.defaultValue() != null
                    || column.identity() != null
                    || column.generated() != null
                    || Objects.equals(column.notNull(), false)
                    || !column.type().modifiers().isEmpty()) {
                throw new SqlException(
                                SqlState.SYNTAX_ERROR,
                                "a clause of column \"" + column.name() + "\" conflicts with its serial type")
                        .at(column.position());
            }
        }
        DataType.Field type =
                serial == null ? Binder.type(column.type(), edit.binding()) : new DataType.Field("", serial);
        checkCollation(column.collation(), type.type());
        return edit.collated(
                        of(number, new DataType.Field(column.name(), type.type(), type.modifier())),
                        isC(column.collation()))
                .withNotNull(Objects.equals(column.notNull(), true) || serial != null || column.identity() != null);
    }

    /** Returns a column of a table, after checking that its name and type are allowed. */
    static ColumnDefinition of(int number, DataType.Field field) {
        ObjectNaming.requireUserColumn(field.name());
        if (number > SqlLimits.MAX_COLUMNS) {
            throw new SqlException(
                    SqlState.TOO_MANY_COLUMNS, "tables can have at most " + SqlLimits.MAX_COLUMNS + " columns");
        }
        requireNoPseudoType(field);
        StoredKind _ = StoredKind.of(field.type());
        return ColumnDefinition.of(number, field.name(), field.type(), field.modifier());
    }

    static void requireNoPseudoType(DataType.Field field) {
        if (field.type().definition().kind() == 'p') {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "column \"" + field.name() + "\" has pseudo-type " + field.type());
        }
    }

    static void requireDistinctNames(List<ColumnDefinition> columns) {
        var names = new HashSet<String>();
        for (ColumnDefinition column : columns) {
            if (!names.add(column.name())) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN, "column \"" + column.name() + "\" specified more than once");
            }
        }
    }

    private static @Nullable DataType serialType(TypeName type) {
        return type.name().schema() == null ? SERIALS.get(type.name().name()) : null;
    }

    static boolean isC(@Nullable QualifiedName collation) {
        return collation != null && collation.name().equals("C");
    }

    /** Accepts one collation besides the default, so that columns cannot conflict. */
    static void checkCollation(@Nullable QualifiedName collation, DataType type) {
        if (collation == null) {
            return;
        }
        if (!Set.of("C", "default").contains(collation.name())
                || (collation.schema() != null && !collation.schema().equals(SchemaCatalog.SYSTEM))) {
            throw SqlException.unsupported("collation \"" + collation + "\" for a column or index")
                    .at(collation.position());
        }
        if ((type.isArray() ? type.element() : type).category() != 'S') {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + type)
                    .at(collation.position());
        }
    }

    /** Creates the sequence of a serial or identity column that the table has. */
    void createSequence(int table, TableElement.Column source) {
        TableElement.Identity identity = source.identity();
        ColumnDefinition column = ObjectLookup.column(edit.table(table), source.name());
        if (identity != null) {
            addIdentity(table, column, identity);
        } else if (serialType(source.type()) != null) {
            SequenceDefinition sequence = new SequenceChanges(edit).createOwned(edit.table(table), column, List.of());
            edit.put(edit.table(table).with(column.withDefault(sequence.nextvalSql())));
        }
    }

    void addIdentity(int table, ColumnDefinition column, TableElement.Identity identity) {
        requireIdentityType(column.type());
        SequenceDefinition sequence =
                new SequenceChanges(edit).createOwned(edit.table(table), column, identity.options());
        edit.put(edit.table(table).with(column.withIdentity(identityKind(identity.always()), sequence.oid())));
    }

    static ColumnDefinition.Identity identityKind(boolean isAlways) {
        return isAlways ? ColumnDefinition.Identity.ALWAYS : ColumnDefinition.Identity.BY_DEFAULT;
    }

    static void requireIdentityType(DataType type) {
        if (!SERIALS.containsValue(type)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "identity column type must be smallint, integer, or bigint");
        }
    }

    /** Binds the defaults and generation expressions of columns that the table has. */
    void bindExpressions(int oid, List<TableElement.Column> sources) {
        TableDefinition table = edit.table(oid);
        // An expression must see which other columns are generated.
        for (TableElement.Column source : sources) {
            if (source.generated() != null) {
                table = table.with(ObjectLookup.column(table, source.name())
                        .withGenerated(source.generated().text()));
            }
        }
        for (TableElement.Column source : sources) {
            if (source.generated() != null) {
                ColumnDefinition column = ObjectLookup.column(table, source.name());
                table = table.with(
                        column.withGenerated(edit.bind(source.generated(), table, TableExpressionKind.GENERATED, column)
                                .qualified()));
            } else if (source.defaultValue() != null) {
                table = table.with(
                        withDefault(table, ObjectLookup.column(table, source.name()), source.defaultValue()));
            }
        }
        edit.put(table);
    }

    ColumnDefinition withDefault(TableDefinition table, ColumnDefinition column, @Nullable SourceExpression value) {
        // PostgreSQL keeps DEFAULT NULL only if the column has a modifier to apply to it.
        if (value == null || (value.expression() instanceof SqlExpression.NullLiteral && column.modifier() < 0)) {
            return column.withDefault(null);
        }
        return column.withDefault(
                edit.bind(value, table, TableExpressionKind.DEFAULT, column).qualified());
    }
}
