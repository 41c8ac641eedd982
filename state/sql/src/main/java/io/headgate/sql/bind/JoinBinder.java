package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Binds one join: its condition, the columns that {@code USING} merges, and the names that it shows or hides. */
final class JoinBinder {
    private final QueryLevel level;
    private final StatementState statement;
    private final FromItem.Join join;
    private final boolean leftIsNullable;
    private final boolean rightIsNullable;

    JoinBinder(QueryLevel level, FromItem.Join join) {
        this.level = level;
        this.join = join;
        statement = level.statement();
        leftIsNullable = join.kind() == FromItem.JoinKind.RIGHT || join.kind() == FromItem.JoinKind.FULL;
        rightIsNullable = join.kind() == FromItem.JoinKind.LEFT || join.kind() == FromItem.JoinKind.FULL;
    }

    FromSource bind(FromBinder from) {
        FromScope scope = level.scope();
        List<FromScope.Item> preceding = scope.items();
        FromSource left = side(from, join.left(), leftIsNullable);
        scope.add(left.items(), leftIsNullable ? FromScope.Lateral.FORBIDDEN : FromScope.Lateral.ALLOWED);
        FromSource right = side(from, join.right(), rightIsNullable);
        try {
            FromScope.checkDistinctNames(left.items(), right.items());
            List<FromScope.Item> sides = concat(left.items(), right.items());
            scope.replace(sides);
            var merged = new ArrayList<FromEntry.Column>();
            Expr condition = join.on() == null
                    ? merge(left.entry(), right.entry(), merged)
                    : level.condition(join.on(), Clause.JOIN_CONDITION);
            scope.replace(preceding);
            return source(left, right, condition, merged);
        } catch (SqlException e) {
            throw e.at(join.position());
        }
    }

    private FromSource side(FromBinder from, FromItem item, boolean isNullable) {
        return isNullable ? statement.withoutRecursion("an outer join", () -> from.bind(item)) : from.bind(item);
    }

    private FromSource source(FromSource left, FromSource right, Expr condition, List<FromEntry.Column> merged) {
        if (leftIsNullable) {
            left.members().forEach(FromEntry::markNullable);
        }
        if (rightIsNullable) {
            right.members().forEach(FromEntry::markNullable);
        }
        Set<String> mergedNames = merged.stream().map(FromEntry.Column::name).collect(Collectors.toSet());
        var columns = new ArrayList<>(merged);
        concat(left.entry().columns(), right.entry().columns()).stream()
                .filter(column -> !mergedNames.contains(column.name()))
                .forEach(columns::add);
        FromItem.Alias alias = join.alias();
        var renamed = new ArrayList<Assignment>();
        if (alias != null && statement.isForPrinting()) {
            // A column is printed by its variable, and has another name outside the join than in its condition.
            columns.replaceAll(column -> {
                renamed.add(new Assignment(PlanVariable.of(column.name(), column.value()), column.value()));
                return new FromEntry.Column(
                        column.name(), renamed.getLast().variable(), column.qualifier(), column.stored());
            });
        }
        var entry = new FromEntry(level, alias == null ? null : alias.name(), FromEntry.aliased(columns, alias), null);
        var items = new ArrayList<FromScope.Item>();

        concat(left.items(), right.items()).stream()
                .filter(FromScope.Item::showsName)
                .forEach(item -> items.add(item.nameOnly()));
        if (join.usingAlias() != null) {
            var usingAlias = new FromItem.Alias(join.usingAlias(), List.of());
            var usingEntry = new FromEntry(level, usingAlias.name(), FromEntry.aliased(merged, usingAlias), null);
            FromScope.Item item = FromScope.Item.of(usingEntry).nameOnly();
            FromScope.checkDistinctNames(items, List.of(item));
            items.add(item);
        }
        if (alias != null) {
            items.clear();
            statement.record(
                    () -> new TextReference.AliasedJoin(tablePositions(join).toList()));
        }
        items.add(FromScope.Item.of(entry));
        return new FromSource(
                () -> PlanSteps.extend(plan(left.plan().get(), right.plan().get(), condition), renamed),
                items,
                concat(left.members(), right.members()));
    }

    private LogicalPlan plan(LogicalPlan left, LogicalPlan right, Expr condition) {
        return switch (join.kind()) {
            case INNER -> new LogicalPlan.Join(LogicalPlan.Join.Kind.INNER, left, right, condition);
            case LEFT -> new LogicalPlan.Join(LogicalPlan.Join.Kind.LEFT, left, right, condition);
            case RIGHT -> new LogicalPlan.Join(LogicalPlan.Join.Kind.LEFT, right, left, condition);
            case FULL -> new LogicalPlan.Join(LogicalPlan.Join.Kind.FULL, left, right, condition);
        };
    }

    /** Returns the condition of {@code USING} or {@code NATURAL}, and adds the columns that it merges. */
    private Expr merge(FromEntry left, FromEntry right, List<FromEntry.Column> merged) {
        List<String> names = join.natural()
                ? left.columns().stream()
                        .map(FromEntry.Column::name)
                        .filter(name -> !right.columns(name).isEmpty())
                        .toList()
                : join.using();
        if (join.natural()) {
            statement.record(() -> new TextReference.NaturalJoin(join.position(), join.end(), names));
        }
        var seen = new HashSet<String>();
        var equalities = new ArrayList<Expr>();
        for (String name : names) {
            if (!seen.add(name)) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN,
                        "column name \"" + name + "\" appears more than once in USING clause");
            }
            FromEntry.Column one = joined(left, name, "left");
            FromEntry.Column other = joined(right, name, "right");
            Expr value = mergedValue(one.value(), other.value());
            merged.add(Stream.of(one, other)
                    .filter(side ->
                            side.value() instanceof PlanVariable && side.value().equals(value))
                    .findFirst()
                    .orElseGet(() -> new FromEntry.Column(name, value, null, null)));
            equalities.add(statement.operators().infix("=", one.value(), other.value()));
        }
        return equalities.isEmpty()
                ? Expr.Constant.TRUE
                : equalities.size() == 1 ? equalities.getFirst() : new Expr.And(equalities);
    }

    private FromEntry.Column joined(FromEntry side, String name, String sideName) {
        List<FromEntry.Column> columns = side.columns(name);
        if (columns.size() != 1) {
            throw columns.isEmpty()
                    ? new SqlException(
                            SqlState.UNDEFINED_COLUMN,
                            "column \"" + name + "\" specified in USING clause does not exist in " + sideName
                                    + " table")
                    : new SqlException(
                            SqlState.AMBIGUOUS_COLUMN,
                            "common column name \"" + name + "\" appears more than once in " + sideName + " table");
        }
        TextReference.StoredColumn stored = columns.getFirst().stored();
        if (stored != null) {
            statement.record(() -> new TextReference.IndirectColumn(stored));
        }
        return columns.getFirst();
    }

    private Expr mergedValue(Expr leftColumn, Expr rightColumn) {
        List<Expr> unified = level.casts().unify(List.of(leftColumn, rightColumn), "JOIN/USING");
        DataType type = CastBuilder.typeOf(unified);
        int modifier = CastBuilder.commonModifier(unified);
        Expr left = level.casts().relabel(unified.getFirst(), modifier);
        Expr right = level.casts().relabel(unified.getLast(), modifier);
        return switch (join.kind()) {
            case INNER -> !(left instanceof PlanVariable) && right instanceof PlanVariable ? right : left;
            case LEFT -> left;
            case RIGHT -> right;
            case FULL -> new Expr.Coalesce(List.of(left, right), type, modifier);
        };
    }

    private static Stream<Integer> tablePositions(FromItem item) {
        return switch (item) {
            case FromItem.Table table -> Stream.of(table.name().position());
            case FromItem.Join inner -> Stream.concat(tablePositions(inner.left()), tablePositions(inner.right()));
            case FromItem.Subquery _, FromItem.Functions _ -> Stream.empty();
        };
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
