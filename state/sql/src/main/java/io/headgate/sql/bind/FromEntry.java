package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A table, subquery, function or join in {@code FROM}, as expressions see it. */
final class FromEntry {
    /**
     * A column.
     *
     * @param qualifier the name of the entry that provides it; null for one that a join without an alias merges
     * @param stored the column of a table or view that this is
     */
    record Column(String name, Expr value, @Nullable String qualifier, TextReference.@Nullable StoredColumn stored) {}

    private final QueryLevel level;
    private final @Nullable String name;
    private final List<Column> columns;
    private final @Nullable CatalogRelation relation;
    private final Map<String, List<Column>> columnsByName = new HashMap<>();

    /** Values that must be computed before an outer join can make them null. */
    private final List<Assignment> derived = new ArrayList<>();

    private final Map<String, Expr> pseudoColumns = new HashMap<>();
    private QueryNotes.@Nullable Source described;
    private boolean isNullable;
    private boolean isScalar;
    private boolean hasSystemColumns;
    private boolean hasAlias = true;

    FromEntry(QueryLevel level, @Nullable String name, List<Column> columns, @Nullable CatalogRelation relation) {
        this.level = level;
        this.name = name;
        this.columns = columns;
        this.relation = relation;
        hasSystemColumns = relation != null && !(relation instanceof ViewDefinition);
        level.statement().count(columns.size() + 1);
        for (Column column : columns) {
            columnsByName
                    .computeIfAbsent(column.name(), _ -> new ArrayList<>(1))
                    .add(column);
            if (column.value() instanceof PlanVariable) {
                level.statement().origins().putIfAbsent(column.value(), this);
            }
        }
    }

    /** Returns new variables for the columns of a table. */
    static List<PlanVariable> variables(CatalogRelation relation) {
        return relation.columns().stream()
                .map(column -> new PlanVariable(
                        column.name(),
                        column.type(),
                        column.modifier(),
                        column.isCollatedC() || ImplicitCollation.isC(column.type())))
                .toList();
    }

    static FromEntry ofRelation(
            QueryLevel level, CatalogRelation relation, FromItem.@Nullable Alias alias, List<? extends Expr> values) {
        String name = alias == null ? relation.name() : alias.name();
        var columns = new ArrayList<Column>();
        for (int i = 0; i < values.size(); i++) {
            ColumnDefinition column = relation.columns().get(i);
            var stored = new TextReference.StoredColumn(relation.oid(), column.number(), /* isAliased= */ false);
            columns.add(new Column(column.name(), values.get(i), name, stored));
        }
        var entry = new FromEntry(level, name, aliased(columns, alias), relation);
        entry.hasAlias = alias != null;
        return entry;
    }

    static FromEntry ofQuery(QueryLevel level, BoundQuery query, FromItem.@Nullable Alias alias) {
        List<Column> columns = query.outputs().stream()
                .map(output -> new Column(output.name(), output.value(), null, null))
                .toList();
        return new FromEntry(level, alias == null ? null : alias.name(), aliased(columns, alias), null);
    }

    /** Returns columns as they appear under an alias. */
    static List<Column> aliased(List<Column> columns, FromItem.@Nullable Alias alias) {
        if (alias == null) {
            return columns;
        }
        List<String> names = alias.columns();
        if (names.size() > columns.size()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    "table \"%s\" has %d columns available but %d columns specified"
                            .formatted(alias.name(), columns.size(), names.size()));
        }
        var aliased = new ArrayList<Column>();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            TextReference.StoredColumn stored = column.stored();
            aliased.add(
                    i < names.size()
                            ? new Column(
                                    names.get(i),
                                    column.value(),
                                    alias.name(),
                                    stored == null ? null : stored.aliased())
                            : new Column(column.name(), column.value(), alias.name(), stored));
        }
        return aliased;
    }

    QueryLevel level() {
        return level;
    }

    @Nullable
    String name() {
        return name;
    }

    List<Column> columns() {
        return columns;
    }

    List<Column> columns(String columnName) {
        return columnsByName.getOrDefault(columnName, List.of());
    }

    @Nullable
    CatalogRelation relation() {
        return relation;
    }

    /** Returns the relation if the entry goes by its name, which a schema can then qualify. */
    @Nullable
    CatalogRelation unaliasedRelation() {
        return hasAlias ? null : relation;
    }

    boolean hasSystemColumns() {
        return hasSystemColumns;
    }

    void hideSystemColumns() {
        hasSystemColumns = false;
    }

    boolean isNullable() {
        return isNullable;
    }

    /** Records that an outer join can replace the entry's row with nulls, from here on. */
    void markNullable() {
        if (!isNullable) {
            isNullable = true;
            pseudoColumns.clear();
        }
    }

    /** Records that the entry is a function with one plain value, which its name then stands for. */
    void markScalar() {
        isScalar = true;
    }

    Expr wholeRow() {
        if (isScalar) {
            return columns.getFirst().value();
        }
        level.statement().count(columns.size());
        return pseudoColumns.computeIfAbsent("*", key -> pseudoColumn(key, row()));
    }

    boolean isWholeRow(Expr value) {
        return value.equals(pseudoColumns.get("*"));
    }

    Expr tableOid(CatalogRelation table) {
        var oid = new Expr.Constant(Types.OID, Integer.toUnsignedLong(table.oid()));
        return pseudoColumns.computeIfAbsent("tableoid", key -> pseudoColumn(key, oid));
    }

    /** Completes the plan that produces the entry's columns, once all references to the entry are bound. */
    LogicalPlan withDerivedValues(LogicalPlan plan) {
        return PlanSteps.extend(plan, derived);
    }

    /** Notes the entry and its columns for a printer. An unnamed join adds only the columns that it computes. */
    void describe(@Nullable FromItem item, QueryNotes notes) {
        if (name != null) {
            described = new QueryNotes.Source(
                    name, columns.stream().map(Column::name).toList(), relation);
            notes.sources.put(item, described);
        }
        for (int i = 0; i < columns.size(); i++) {
            String column = described == null
                    ? columns.get(i).name()
                    : described.columns().get(i);
            notes.origins.putIfAbsent(
                    columns.get(i).value(), new QueryNotes.Column(described, column, /* isWholeRow= */ false));
        }
    }

    private Expr row() {
        List<Expr> values = columns.stream().map(Column::value).toList();
        if (relation != null) {
            return new Expr.RowOf(values, level.statement().catalog().rowType(relation));
        }
        return new Expr.RowOf(
                values,
                DataType.record(columns.stream()
                        .map(column -> new DataType.Field(
                                column.name(),
                                column.value().type(),
                                column.value().modifier(),
                                ImplicitCollation.isC(column.value())))
                        .toList()));
    }

    private Expr derive(String columnName, Expr value) {
        derived.add(new Assignment(PlanVariable.of(columnName, value), value));
        return derived.getLast().variable();
    }

    private Expr pseudoColumn(String columnName, Expr value) {
        Expr column = isNullable ? derive(columnName, value) : value;
        level.statement()
                .note(notes -> notes.origins.put(
                        column, new QueryNotes.Column(described, columnName, columnName.equals("*"))));
        level.statement().origins().put(column, this);
        return column;
    }
}
