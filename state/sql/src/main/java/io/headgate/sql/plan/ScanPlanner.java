package io.headgate.sql.plan;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.BoundTableExpression;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.execute.operator.BasicOperators;
import io.headgate.sql.execute.operator.TableScanOperator;
import io.headgate.sql.execute.operator.VirtualScanOperator;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import io.headgate.sql.plan.rewrite.Substitution;
import io.headgate.sql.storage.TableReader;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Chooses how to read one table under some conditions: whole, or through one of its indexes. */
final class ScanPlanner {
    private final PathFinder finder;
    private final LogicalPlan.Scan scan;
    private final List<Expr> conjuncts;
    private final PathDemand demand;
    private final Set<PlanVariable> local;
    private final List<KeyCondition> conditions;
    private final double tableRows;
    private final double rows;

    ScanPlanner(PathFinder finder, LogicalPlan.Scan scan, List<Expr> conjuncts, PathDemand demand) {
        this.finder = finder;
        this.scan = scan;
        this.conjuncts = conjuncts;
        this.demand = demand.plus(finder.facts().variables(conjuncts));
        local = new HashSet<>(scan.outputs());
        conditions = KeyCondition.of(
                conjuncts, each -> !isLocal(each) && !finder.facts().isVolatile(each));
        tableRows = finder.estimator().visit(scan);
        rows = tableRows * finder.estimator().selectivity(conjuncts, this::isLocal);
    }

    private boolean isLocal(Expr expr) {
        return finder.facts().uses(expr, local::contains);
    }

    PlanPath cheapest() {
        if (scan.table() instanceof VirtualTable table) {
            return finder.filter(virtual(table), conjuncts, rows);
        }
        var table = (TableDefinition) scan.table();
        PlanPath best = stored(table, null);
        for (IndexDefinition index : table.indexes()) {
            IndexMatch match = match(table, index);
            if (match != null) {
                best = demand.cheaper(best, stored(table, match));
            }
        }
        return best;
    }

    /** Returns null if the index is of no use. */
    private @Nullable IndexMatch match(TableDefinition table, IndexDefinition index) {
        if (!index.isReadable() || (conditions.isEmpty() && demand.order().isEmpty() && index.predicateSql() == null)) {
            return null;
        }
        String predicate = index.predicateSql();
        if (predicate != null
                && !Conjuncts.of(bind(predicate, table, TableExpressionKind.INDEX_PREDICATE)).stream()
                        .allMatch(this::isImplied)) {
            return null;
        }
        List<Expr> keys = index.keys().stream()
                .<Expr>map(key -> key.expressionSql() == null
                        ? scan.columns().get(table.position(key.column()))
                        : KeyCondition.withoutRelabel(bind(key.expressionSql(), table, TableExpressionKind.INDEX_KEY)))
                .toList();
        IndexMatch match = IndexMatch.of(index, keys, conditions);
        return match.isRestricted() || predicate != null || direction(match) != IndexMatch.Direction.NONE
                ? match
                : null;
    }

    private Expr bind(String sql, TableDefinition table, TableExpressionKind kind) {
        BoundTableExpression bound = Binder.tableExpression(
                SqlParser.expression(sql), table, kind, null, ValueCodec.NO_MODIFIER, finder.context());
        return Substitution.renaming(bound.columns(), scan.columns()).apply(finder.fold(bound.expression()));
    }

    private boolean isImplied(Expr predicate) {
        return conjuncts.contains(predicate)
                || (predicate instanceof Expr.IsNull test
                        && test.isNegated()
                        && !test.testsFields()
                        && isNotNull(test.operand()));
    }

    private boolean isNotNull(Expr value) {
        int position = value instanceof PlanVariable variable ? scan.columns().indexOf(variable) : -1;
        return (position >= 0 && scan.table().columns().get(position).isNotNull())
                || Conjuncts.rejectsNulls(Conjuncts.and(conjuncts), value::equals);
    }

    private IndexMatch.Direction direction(IndexMatch match) {
        return match.direction(demand.order(), this::isNotNull);
    }

    private PlanPath stored(TableDefinition table, @Nullable IndexMatch match) {
        double read = tableRows;
        double cost = Costs.SEEK + read;
        IndexMatch.Direction direction = IndexMatch.Direction.NONE;
        if (match != null) {
            read = match.isUniqueLookup()
                    ? match.rangeCount()
                    : tableRows
                            * match.selectivity(finder.estimator())
                            * (match.index().predicateSql() == null ? 1 : RowEstimator.RANGE);
            cost = Costs.SEEK * match.rangeCount() + read * (isCovering(match) ? 1 : 1 + Costs.LOOKUP);
            direction = direction(match);
        }
        var inScan = new ArrayList<>(conjuncts);
        List<Expr> afterScan = Conjuncts.extract(inScan, PlanFacts::hasSubquery);
        boolean isBackward = direction == IndexMatch.Direction.BACKWARD;
        double result = Math.min(rows, read);
        var path = new PlanPath(
                result,
                0,
                cost,
                direction != IndexMatch.Direction.NONE,
                node -> build(node, table, match, isBackward, inScan));
        return finder.filter(path, afterScan, result);
    }

    private boolean isCovering(IndexMatch match) {
        return match.index().isPrimary()
                || scan.columns().stream().filter(demand.needed()::contains).allMatch(match.keys()::contains);
    }

    private CompiledPlan build(
            NodeBuilder node,
            TableDefinition table,
            @Nullable IndexMatch match,
            boolean isBackward,
            List<Expr> filter) {
        Set<PlanVariable> filtered = finder.facts().variables(filter);
        var columns = new ArrayList<PlanVariable>();
        var afterFilter = new ArrayList<PlanVariable>();
        for (PlanVariable column : scan.outputs()) {
            if (filtered.contains(column)) {
                columns.add(column);
            } else if (demand.needed().contains(column)) {
                afterFilter.add(column);
            }
        }
        int filterCount = columns.size();
        columns.addAll(afterFilter);
        int[] numbers = new int[columns.size()];
        Arrays.setAll(numbers, i -> columnNumber(columns.get(i)));
        RowLayout layout = RowLayout.of(columns);
        var unindexed = new ArrayList<>(filter);
        String label = "Seq Scan";
        if (match != null) {
            node.showCondition("Index Cond", match.conjuncts());
            unindexed.removeAll(match.conjuncts());
            label = "Index " + (isCovering(match) && !match.index().isPrimary() ? "Only " : "") + "Scan "
                    + (isBackward ? "Backward " : "") + "using " + match.index().name();
        }
        node.showCondition("Filter", unindexed);
        var operator = new TableScanOperator(
                new TableReader(table, match == null ? null : match.index(), numbers, filterCount),
                match != null && match.isRestricted() ? match.compile(node) : null,
                isBackward,
                filter.isEmpty() ? null : node.compile(Conjuncts.and(ConjunctOrder.sorted(filter)), layout));
        return node.finish(label + " on " + name(), operator, layout);
    }

    private int columnNumber(PlanVariable column) {
        int position = scan.columns().indexOf(column);
        return position < 0
                ? TableReader.ROW_ID
                : scan.table().columns().get(position).number();
    }

    private String name() {
        String table = scan.table().name();
        return scan.alias().equals(table) ? table : table + " " + scan.alias();
    }

    /**
     * A virtual table may query other nodes for its rows, so it is read once, and only constant bounds are passed on.
     * The exception is the lookup of an oid in {@code pg_catalog}, which is cheap enough for each outer row.
     */
    private PlanPath virtual(VirtualTable table) {
        return new PlanPath(
                tableRows,
                0,
                tableRows,
                /* isOrdered= */ false,
                node -> {
                    var bounds = new ArrayList<VirtualScanOperator.Bounds>();
                    boolean isLookup = false;
                    for (int i = 0; i < scan.columns().size(); i++) {
                        PlanVariable column = scan.columns().get(i);
                        String name = table.columns().get(i).name();
                        if (table.searchableColumns().contains(name)) {
                            KeyCondition lowest = bound(column, KeyCondition::isLowerBound);
                            KeyCondition highest = bound(column, KeyCondition::isUpperBound);
                            if (lowest != null || highest != null) {
                                bounds.add(new VirtualScanOperator.Bounds(
                                        name, compile(node, lowest), compile(node, highest)));
                                isLookup |= isCorrelated(lowest) || isCorrelated(highest);
                            }
                        }
                    }
                    RowLayout layout = RowLayout.of(scan.columns());
                    Operator operator = new VirtualScanOperator(table, bounds);
                    if (node.scope().isRepeated() && !isLookup) {
                        operator = BasicOperators.materialize(
                                operator, layout.shape(), node.scope().memo(List.of(), /* isVolatile= */ false));
                    }
                    return node.finish("System Scan on " + name(), operator, layout);
                });
    }

    private @Nullable KeyCondition bound(PlanVariable column, Predicate<KeyCondition> isBound) {
        DataType type = column.type();
        for (KeyCondition condition : conditions) {
            boolean isEqual = condition.test() == KeyCondition.Test.EQUAL;
            if (condition.key().equals(column)
                    && (isEqual || isBound.test(condition))
                    && (type == condition.value().type() || type.category() == 'S' || type == Types.INT8)
                    && (!isCorrelated(condition) || (isEqual && type == Types.OID))) {
                return condition;
            }
        }
        return null;
    }

    private boolean isCorrelated(@Nullable KeyCondition bound) {
        return bound != null && !finder.facts().variables(bound.value()).isEmpty();
    }

    private static @Nullable Evaluator compile(NodeBuilder node, @Nullable KeyCondition bound) {
        if (bound == null) {
            return null;
        }
        node.show("Bound", List.of(bound.conjunct()));
        return node.compile(EquiKeys.widen(bound.value(), bound.key().type()), RowLayout.EMPTY);
    }
}
