package io.headgate.sql.ddl;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.deparse.ExprPrinter;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.plan.QueryPlanner;
import io.headgate.sql.storage.ForeignKeyChecks;
import io.headgate.sql.storage.RowExpression;
import io.headgate.sql.storage.format.StoredKind;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.AlterAction;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SequenceOption;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the {@code ALTER COLUMN TYPE} actions of a statement, with at most one rewrite of the table. */
final class TypeChange {
    private final SchemaEdit edit;

    TypeChange(SchemaEdit edit) {
        this.edit = edit;
    }

    /** Returns the columns that the {@code USING} clauses read, without those whose type changes. */
    Set<String> otherColumnsRead(TableDefinition table, List<AlterAction.SetType> actions) {
        var names = new HashSet<String>();
        for (AlterAction.SetType action : actions) {
            if (action.using() != null) {
                edit
                        .bind(action.using(), table, TableExpressionKind.USING, /* target= */ null)
                        .columnNumbers(table.oid())
                        .stream()
                        .filter(number -> number > 0)
                        .forEach(number -> names.add(table.column(number).name()));
            }
        }
        actions.forEach(action -> names.remove(action.column()));
        return names;
    }

    void change(TableDefinition before, List<AlterAction.SetType> actions) {
        if (actions.isEmpty()) {
            return;
        }
        TableDefinition after = withExplicitCasts(before, actions);
        var conversions = new HashMap<Integer, RowExpression>();
        boolean needsRewrite = before.indexes().stream().anyMatch(index -> !index.isReady());
        for (AlterAction.SetType action : actions) {
            ColumnDefinition old = ObjectLookup.column(before, action.column());
            if (action.using() != null && old.generatedSql() != null) {
                throw new SqlException(
                        SqlState.INVALID_COLUMN_DEFINITION,
                        "cannot specify USING when altering type of generated column");
            }
            ColumnDefinition column = retyped(before, old, action);
            if (conversions.put(old.number(), conversion(before, old, column, action.using())) != null) {
                throw SqlException.unsupported("altering the type of column \"" + old.name() + "\" twice");
            }
            boolean isIndexed = checkUsers(before, old);
            needsRewrite |= isIndexed
                    || action.using() != null
                    || !includes(column, old)
                    || column.isCollatedC() != old.isCollatedC();
            after = after.with(column);
        }
        try {
            after = rebound(after);
        } catch (SqlException misfit) {
            // Its position is one in the stored text.
            throw misfit.withoutPosition();
        }
        if (needsRewrite) {
            new TableRewrite(edit).rewrite(before, after, conversions);
        } else {
            edit.put(after);
        }
        for (int number : conversions.keySet()) {
            followIdentity(after.column(number));
        }
        checkForeignKeys(edit.table(before.oid()), conversions.keySet(), needsRewrite);
    }

    private ColumnDefinition retyped(TableDefinition table, ColumnDefinition old, AlterAction.SetType action) {
        DataType.Field declared = Binder.type(action.type(), edit.binding());
        ColumnDefinition checked =
                ColumnCreation.of(old.number(), new DataType.Field(old.name(), declared.type(), declared.modifier()));
        ColumnCreation.checkCollation(action.collation(), checked.type());
        if (old.identitySequence() != 0) {
            ColumnCreation.requireIdentityType(checked.type());
        }
        ColumnDefinition column =
                edit.collated(old.withType(checked.type(), checked.modifier()), ColumnCreation.isC(action.collation()));
        String sql = old.defaultSql();
        if (sql == null || old.type().isSame(column.type())) {
            return column;
        }
        return column.withDefault(withExplicitCasts(sql, table, TableExpressionKind.DEFAULT, old));
    }

    /** Returns the table with explicit casts in the checks and indexes that use a column whose type changes. */
    private TableDefinition withExplicitCasts(TableDefinition table, List<AlterAction.SetType> actions) {
        Set<Integer> changed = actions.stream()
                .map(action -> ObjectLookup.column(table, action.column()).number())
                .collect(Collectors.toSet());
        BiFunction<String, TableExpressionKind, String> rewrite = (sql, kind) -> StoredTexts.ifValid(
                        () -> StoredSql.ofExpression(sql, table, kind, null, ValueCodec.NO_MODIFIER, edit.binding()))
                .filter(bound -> !Collections.disjoint(bound.columnNumbers(table.oid()), changed))
                .map(_ -> withExplicitCasts(sql, table, kind, null))
                .orElse(sql);
        TableDefinition result = table;
        for (CheckConstraint check : table.checks()) {
            result = result.with(
                    check.with(check.name(), rewrite.apply(check.sql(), TableExpressionKind.CHECK), check.isValid()));
        }
        for (IndexDefinition index : table.indexes()) {
            List<IndexKey> keys = index.keys().stream()
                    .map(key -> key.expressionSql() == null
                            ? key
                            : key.with(rewrite.apply(key.expressionSql(), TableExpressionKind.INDEX_KEY), key.type()))
                    .toList();
            String predicate = index.predicateSql();
            result = result.with(index.withKeys(
                    keys, predicate == null ? null : rewrite.apply(predicate, TableExpressionKind.INDEX_PREDICATE)));
        }
        return result;
    }

    /**
     * Returns an expression as {@code pg_get_expr} prints it. PostgreSQL keeps the types that it resolved when the
     * expression was created: after a change from text to integer, {@code a > '5'} still compares with text.
     */
    private String withExplicitCasts(
            String sql, TableDefinition table, TableExpressionKind kind, @Nullable ColumnDefinition target) {
        // The builds that need format 1 cannot parse all printed expressions, such as ANY with an array.
        if (target == null && edit.transaction().keyFormat(table.isTemporary()) == 1) {
            return sql;
        }
        DataType type = target == null ? null : target.type();
        int modifier = target == null ? ValueCodec.NO_MODIFIER : target.modifier();
        return StoredTexts.ifValid(() -> {
                    var notes = new QueryNotes();
                    Expr bound = Binder.tableExpression(
                                    SqlParser.expression(sql), table, kind, type, modifier, edit.binding(), notes)
                            .expression();
                    String printed = ExprPrinter.print(bound, notes, edit.context(), /* isPretty= */ false);
                    return StoredSql.ofExpression(printed, table, kind, type, modifier, edit.binding())
                            .qualified();
                })
                .orElse(sql);
    }

    private RowExpression conversion(
            TableDefinition table, ColumnDefinition old, ColumnDefinition column, @Nullable SourceExpression using) {
        if (using == null
                && !old.isLegacyJson()
                && !Binder.canCast(old.type(), column.type(), CastSignature.Context.ASSIGNMENT, edit.binding())) {
            throw new SqlException(
                            SqlState.DATATYPE_MISMATCH,
                            "column \"" + old.name() + "\" cannot be cast automatically to type " + column.type())
                    .withHint("You might need to specify \"USING " + Identifiers.quote(old.name()) + "::"
                            + column.type().sqlName(column.modifier()) + "\".");
        }
        SqlExpression source =
                using == null ? new SqlExpression.ColumnReference(List.of(old.name()), 0) : using.expression();
        return QueryPlanner.compile(
                Binder.tableExpression(
                        source, table, TableExpressionKind.USING, column.type(), column.modifier(), edit.binding()),
                edit.binding());
    }

    /** Fails if a view or generated column uses a column, and returns whether an index expression or predicate does. */
    private boolean checkUsers(TableDefinition table, ColumnDefinition column) {
        boolean isIndexed = false;
        for (StoredTexts.Bound text : new StoredTexts(edit.binding()).about(table)) {
            if (text.sql().columnNumbers(table.oid()).contains(column.number())) {
                if (text.owner() instanceof SchemaObject.Column) {
                    throw SqlException.unsupported("altering the type of a column used by a generated column");
                }
                if (text.owner() instanceof SchemaObject.Relation(int oid)) {
                    if (edit.catalog().relation(oid).orElseThrow() instanceof ViewDefinition) {
                        throw new SqlException(
                                SqlState.FEATURE_NOT_SUPPORTED, "cannot alter type of a column used by a view or rule");
                    }
                    isIndexed = true;
                }
            }
        }
        return isIndexed;
    }

    /** Returns whether the stored rows and keys of the old type are also those of the new one. */
    private static boolean includes(ColumnDefinition column, ColumnDefinition old) {
        StoredKind kind = StoredKind.of(column.type());
        boolean isUnlimited = column.modifier() == ValueCodec.NO_MODIFIER;
        if (!column.type().isSame(old.type())) {
            List<DataType> integers = List.of(Types.INT2, Types.INT4, Types.INT8);
            Set<DataType> texts = Set.of(Types.TEXT, Types.VARCHAR);
            return (integers.contains(old.type()) && integers.indexOf(column.type()) > integers.indexOf(old.type()))
                    || (texts.contains(old.type()) && texts.contains(column.type()) && isUnlimited);
        }
        if (column.modifier() == old.modifier() || (isUnlimited && kind != StoredKind.BPCHAR)) {
            return true;
        }
        boolean isLonger = old.modifier() != ValueCodec.NO_MODIFIER && column.modifier() > old.modifier();
        // The low half of a numeric's modifier is its scale.
        return isLonger
                && (kind == StoredKind.TEXT
                        || (kind == StoredKind.NUMERIC && (short) column.modifier() == (short) old.modifier()));
    }

    /** Binds the table's expressions again, which fails if they do not fit the new types. */
    private TableDefinition rebound(TableDefinition table) {
        for (ColumnDefinition column : table.columns()) {
            if (!column.equals(edit.table(table.oid()).column(column.number()))) {
                Binder.columnDefault(table, column, edit.binding());
                if (column.generatedSql() != null) {
                    StoredSql.ofExpression(
                            column.generatedSql(),
                            table,
                            TableExpressionKind.GENERATED,
                            column.type(),
                            column.modifier(),
                            edit.binding());
                }
            }
        }
        for (CheckConstraint check : table.checks()) {
            Binder.tableExpression(
                    SqlParser.expression(check.sql()),
                    table,
                    TableExpressionKind.CHECK,
                    null,
                    ValueCodec.NO_MODIFIER,
                    edit.binding());
        }
        return table.withIndexes(table.indexes().stream()
                .map(index -> new IndexCreation(edit).rebound(table, index))
                .toList());
    }

    private void followIdentity(ColumnDefinition column) {
        if (edit.catalog().relation(column.identitySequence()).orElse(null) instanceof SequenceDefinition sequence) {
            var type = new TypeName(QualifiedName.system(column.type().name(), 0), List.of(), false);
            new SequenceChanges(edit).alter(sequence, List.of(new SequenceOption.As(type)));
        }
    }

    private void checkForeignKeys(TableDefinition table, Set<Integer> changed, boolean areValuesChanged) {
        Stream.concat(
                        table.foreignKeys().stream()
                                .filter(key -> !Collections.disjoint(key.columns(), changed))
                                .map(key -> new StoredCatalog.Reference(table, key)),
                        edit.catalog().references(table).stream()
                                .filter(reference ->
                                        !Collections.disjoint(reference.key().parentColumns(), changed)))
                .forEach(reference -> {
                    ForeignKeyConstraint key = reference.key();
                    new ConstraintCreation(edit, reference.child().oid(), /* isNewTable= */ false)
                            .checkColumns(reference.child(), key, edit.table(key.parent()));
                    if (areValuesChanged && key.isValid()) {
                        new ForeignKeyChecks(edit.context(), reference.child(), key).checkAllRows();
                    }
                });
    }
}
