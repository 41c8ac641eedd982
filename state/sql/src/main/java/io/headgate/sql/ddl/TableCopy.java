package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.CommentTarget;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.Set;

/** Copies the definitions of a relation into a new table, for {@code LIKE}. */
final class TableCopy {
    private final SchemaEdit edit;
    private final CatalogRelation source;
    private final Set<TableElement.LikeOption> including;
    private final int columnsBefore;

    TableCopy(SchemaEdit edit, TableElement.Like like, int columnsBefore) {
        this.edit = edit;
        this.columnsBefore = columnsBefore;
        including = like.including();
        source = edit.lookup().readable(like.source());
        if (source instanceof IndexDefinition || source instanceof SequenceDefinition) {
            throw new SqlException(
                            SqlState.WRONG_OBJECT_TYPE, "relation \"" + source.name() + "\" is invalid in LIKE clause")
                    .at(like.source().position());
        }
    }

    List<ColumnDefinition> columns() {
        return source.columns().stream()
                .map(column -> ColumnCreation.of(
                                number(column.number()),
                                new DataType.Field(column.name(), column.type(), column.modifier()))
                        .withNotNull(column.isNotNull())
                        .withCollatedC(column.isCollatedC())
                        .withDefault(including.contains(TableElement.LikeOption.DEFAULTS) ? column.defaultSql() : null)
                        .withGenerated(
                                including.contains(TableElement.LikeOption.GENERATED) ? column.generatedSql() : null))
                .toList();
    }

    /** Returns the number of a column's copy. */
    private int number(int original) {
        return original == 0 ? 0 : columnsBefore + source.position(original) + 1;
    }

    /** Copies everything but the columns, which the table has already. */
    void copyRest(int table) {
        for (ColumnDefinition column : source.columns()) {
            copyComment(
                    new CommentTarget(source.oid(), column.number()),
                    new CommentTarget(table, number(column.number())));
            if (column.identitySequence() != 0 && including.contains(TableElement.LikeOption.IDENTITY)) {
                copyIdentity(table, column);
            }
        }
        if (source instanceof TableDefinition original) {
            if (including.contains(TableElement.LikeOption.CONSTRAINTS)) {
                original.checks().forEach(check -> copyCheck(edit.table(table), check));
            }
            if (including.contains(TableElement.LikeOption.INDEXES)) {
                original.indexes().forEach(index -> copyIndex(edit.table(table), index));
            }
        }
    }

    private void copyIdentity(int table, ColumnDefinition column) {
        var original = (SequenceDefinition)
                edit.catalog().relation(column.identitySequence()).orElseThrow();
        ColumnDefinition copy = edit.table(table).column(number(column.number()));
        SequenceDefinition sequence = new SequenceChanges(edit).createOwned(edit.table(table), copy, List.of());
        edit.put(sequence.withOptions(original.options())
                .restarted(sequence.storageId(), original.options().start()));
        edit.put(edit.table(table).with(copy.withIdentity(column.identity(), sequence.oid())));
    }

    private void copyCheck(TableDefinition table, CheckConstraint check) {
        ObjectNaming.requireConstraintFree(table, check.name());
        int oid = ObjectIds.of(edit.newId(table.schema()));
        edit.put(table.with(new CheckConstraint(oid, check.name(), check.sql(), true, check.isNoInherit())));
        copyComment(new CommentTarget(check.oid(), 0), new CommentTarget(oid, 0));
    }

    private void copyIndex(TableDefinition table, IndexDefinition index) {
        List<IndexKey> keys = index.keys().stream()
                .map(key -> new IndexKey(
                        number(key.column()),
                        key.expressionSql(),
                        key.type(),
                        key.isDescending(),
                        key.nullsFirst(),
                        key.operatorClass()))
                .toList();
        var draft = new IndexCreation.Draft(
                null,
                index.kind(),
                keys,
                index.included().stream().map(this::number).toList(),
                index.predicateSql(),
                index.nullsNotDistinct(),
                index.deferral(),
                index.options());
        int oid = new IndexCreation(edit).add(table, draft, /* mayBeOnline= */ false);
        copyComment(new CommentTarget(index.oid(), 0), new CommentTarget(oid, 0));
    }

    private void copyComment(CommentTarget from, CommentTarget to) {
        if (including.contains(TableElement.LikeOption.COMMENTS)) {
            edit.catalog().comment(from.oid(), from.column()).ifPresent(text -> new Commenting(edit).set(to, text));
        }
    }
}
