package io.headgate.sql.plan;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Estimates numbers of rows from the statistics of tables, and from fixed guesses where there are none. */
final class RowEstimator {
    /** The rows of a table that was not analyzed, and of a virtual table. */
    static final double DEFAULT_ROWS = 1_000;

    /** The rows of a set-returning function, a common table expression or a recursion. */
    static final double COMPUTED_ROWS = 100;

    /** The share of rows beyond one bound. */
    static final double RANGE = 0.15;

    private static final double DEFAULT_DISTINCT = 200;
    private static final double OTHER_CONDITION = 0.3;
    private static final double LIST_LENGTH = 10;

    private final SchemaCatalog catalog;
    private final Map<PlanVariable, Double> distinct = new HashMap<>();

    RowEstimator(SchemaCatalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the rows of a table, and notes the distinct values of its columns. */
    double visit(LogicalPlan.Scan scan) {
        if (!(scan.table() instanceof TableDefinition table)) {
            return DEFAULT_ROWS;
        }
        // A plan for a nearly empty table would be slow once the table has grown, so its statistics are not used.
        Optional<TableStatistics> statistics =
                catalog.statistics(table).filter(found -> found.rows() >= DEFAULT_DISTINCT);
        double rows = statistics.map(found -> (double) found.rows()).orElse(DEFAULT_ROWS);
        statistics.ifPresent(found -> found.distinctByColumn().forEach((number, count) -> {
            if (table.columns().stream().anyMatch(column -> column.number() == number)) {
                distinct.put(scan.columns().get(table.position(number)), Math.max(1.0, count));
            }
        }));
        for (IndexDefinition index : table.indexes()) {
            int column = index.keys().getFirst().column();
            if (index.isUnique() && index.keys().size() == 1 && column != 0 && index.predicateSql() == null) {
                distinct.put(scan.columns().get(table.position(column)), rows);
            }
        }
        return rows;
    }

    /** Lets variables inherit what is known about their values. */
    void visit(List<Assignment> assignments) {
        for (Assignment each : assignments) {
            if (KeyCondition.withoutRelabel(each.value()) instanceof PlanVariable source
                    && distinct.containsKey(source)) {
                distinct.put(each.variable(), distinct.get(source));
            }
        }
    }

    double distinct(Expr expr) {
        if (expr.type() == Types.BOOL) {
            return 2;
        }
        return KeyCondition.withoutRelabel(expr) instanceof PlanVariable variable
                ? distinct.getOrDefault(variable, DEFAULT_DISTINCT)
                : DEFAULT_DISTINCT;
    }

    double groups(List<? extends Expr> keys, double rows) {
        return Math.min(rows, keys.stream().mapToDouble(this::distinct).reduce(1, (a, b) -> a * b));
    }

    static double length(Expr array) {
        return switch (array) {
            case Expr.Constant constant when constant.value() instanceof ArrayValue value -> value.size();
            case Expr.ArrayOf elements -> elements.elements().size();
            default -> LIST_LENGTH;
        };
    }

    /** Returns the share of rows that satisfy some conjuncts, if only local variables differ between the rows. */
    double selectivity(List<Expr> conjuncts, Predicate<Expr> isLocal) {
        double share = 1;
        for (Expr conjunct : conjuncts) {
            share *= selectivity(conjunct, isLocal);
        }
        return share;
    }

    private double selectivity(Expr condition, Predicate<Expr> isLocal) {
        return switch (condition) {
            case Expr.And and -> selectivity(and.operands(), isLocal);
            case Expr.Or or ->
                Math.min(
                        1,
                        or.operands().stream()
                                .mapToDouble(each -> selectivity(each, isLocal))
                                .sum());
            case Expr.Not not -> Math.max(OTHER_CONDITION, 1 - selectivity(not.operand(), isLocal));
            case Expr.IsNull test -> test.isNegated() ? 1 : RANGE;
            case Expr.ArrayTest(var call, var isAll)
            when !isAll && EquiKeys.isEquality(call) ->
                Math.min(
                        1,
                        length(call.arguments().getLast())
                                / distinct(call.arguments().getFirst()));
            case Expr.Call call
            when call.body() instanceof FunctionBody.Comparison comparison ->
                switch (comparison.operator()) {
                    case EQUAL ->
                        1
                                / call.arguments().stream()
                                        .filter(isLocal)
                                        .mapToDouble(this::distinct)
                                        .max()
                                        .orElse(1);
                    case NOT_EQUAL -> 1;
                    case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> RANGE;
                };
            default -> OTHER_CONDITION;
        };
    }
}
