package io.headgate.sql.plan;

import io.headgate.sql.execute.PlanNode;
import io.headgate.sql.execute.expression.Calls;
import io.headgate.sql.execute.expression.Casts;
import io.headgate.sql.execute.expression.Comparisons;
import io.headgate.sql.execute.expression.Containers;
import io.headgate.sql.execute.expression.Logic;
import io.headgate.sql.execute.expression.Subqueries;
import io.headgate.sql.execute.expression.Subscripting;
import io.headgate.sql.execute.runtime.EqualityKeys;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compiles expressions for the rows of one layout. A variable that is not in the layout is read from its slot. */
final class ExpressionCompiler {
    private final PlanScope scope;
    private final RowLayout layout;
    private final Consumer<PlanNode> subplans;

    ExpressionCompiler(PlanScope scope, RowLayout layout, Consumer<PlanNode> subplans) {
        this.scope = scope;
        this.layout = layout;
        this.subplans = subplans;
    }

    Evaluator[] compile(List<? extends Expr> exprs) {
        var evaluators = new Evaluator[exprs.size()];
        for (int i = 0; i < evaluators.length; i++) {
            evaluators[i] = compile(exprs.get(i));
        }
        return evaluators;
    }

    Evaluator compile(Expr expr) {
        return switch (expr) {
            case PlanVariable variable -> variable(variable);
            case Expr.Constant(var _, var _, var value) -> (_, _) -> value;
            case Expr.Parameter(int index, var _) -> (_, execution) -> execution.parameter(index);
            case Expr.Call call -> Calls.of(call, compile(call.arguments()));
            case Expr.Cast cast -> Casts.of(cast, compile(cast.operand()));
            case Expr.And and -> Logic.and(compile(and.operands()));
            case Expr.Or or -> Logic.or(compile(or.operands()));
            case Expr.Not not -> Logic.not(compile(not.operand()));
            case Expr.IsNull test ->
                test.testsFields()
                        ? Logic.fieldsAreNull(compile(test.operand()), test.isNegated())
                        : Logic.isNull(compile(test.operand()), test.isNegated());
            case Expr.IsBoolean test -> Logic.isBoolean(compile(test.operand()), test.value(), test.isNegated());
            case Expr.IsDistinct(var equality) -> Comparisons.isDistinct(equality, compile(equality.arguments()));
            case Expr.ArrayTest test ->
                Comparisons.array(
                        test,
                        compile(test.comparison().arguments()),
                        memoOf(test.comparison().arguments().getLast()));
            case Expr.RowComparison rows ->
                Comparisons.rows(
                        rows,
                        rows.fields().stream()
                                .map(field -> compile(field.arguments()))
                                .toList());
            case Expr.Case choice ->
                Logic.choose(
                        compile(choice.branches().stream()
                                .map(Expr.When::condition)
                                .toList()),
                        compile(choice.branches().stream()
                                .map(Expr.When::result)
                                .toList()),
                        compile(choice.otherwise()));
            case Expr.Let let -> {
                PlanScope inner = scope.with(let.variable());
                yield Logic.let(
                        inner.slot(let.variable()),
                        compile(let.value()),
                        in(inner).compile(let.body()));
            }
            case Expr.Coalesce coalesce -> Logic.coalesce(compile(coalesce.operands()));
            case Expr.Extremum extremum ->
                Logic.extremum(compile(extremum.operands()), extremum.type(), extremum.isGreatest());
            case Expr.ArrayOf array ->
                Containers.array(
                        compile(array.elements()),
                        array.type(),
                        array.elements().stream().anyMatch(each -> isNested(each, array)));
            case Expr.ArrayMap map -> {
                PlanScope inner = scope.with(map.element());
                yield Containers.map(
                        compile(map.array()),
                        inner.slot(map.element()),
                        in(inner).compile(map.body()),
                        map.type().element());
            }
            case Expr.RowOf row -> Containers.row(compile(row.fields()), row.type());
            case Expr.FieldOf field -> Containers.field(compile(field.row()), field.index());
            case Expr.Subscripted subscripted -> new Subscripting(subscripted, this::compile);
            case Expr.Subquery query ->
                scope.finder().facts().uses(query, layout::has)
                        ? subquery(query)
                        : scope.shared(query, () -> subquery(query));
        };
    }

    /** Returns a memo for an array that is unknown while planning but the same for all rows; null for any other. */
    private @Nullable Memo memoOf(Expr array) {
        PlanFacts facts = scope.finder().facts();
        boolean isLate = Exprs.contains(array, each -> each instanceof Expr.Parameter || each instanceof Expr.Subquery);
        return isLate && !facts.uses(array, layout::has) && !facts.isVolatile(array)
                ? scope.memo(facts.variables(array), /* isVolatile= */ false)
                : null;
    }

    private ExpressionCompiler in(PlanScope inner) {
        return new ExpressionCompiler(inner, layout, subplans);
    }

    private static boolean isNested(Expr element, Expr array) {
        return element.type().isArray() && !element.type().isSame(array.type().element());
    }

    private Evaluator variable(PlanVariable variable) {
        if (layout.has(variable)) {
            int position = layout.position(variable);
            return (row, _) -> row[position];
        }
        int slot = scope.slot(variable);
        return (_, execution) -> execution.slot(slot);
    }

    private Evaluator subquery(Expr.Subquery query) {
        PathFinder finder = scope.finder();
        Set<PlanVariable> outer = finder.facts().variables(query.plan());
        boolean isExists = query.kind() == Expr.Subquery.Kind.EXISTS;
        List<PlanVariable> columns = isExists ? List.of() : query.plan().outputs();
        PathDemand demand = PathDemand.of(columns).correlated(!outer.isEmpty());
        PlanScope.Nested nested = scope.forEachRow(layout, outer);
        CompiledPlan plan = finder.arranged(
                        finder.rewrite(query.plan()), columns, isExists ? demand.limited(1) : demand)
                .build(nested.scope());
        subplans.accept(plan.node());
        boolean isCorrelated = outer.stream().anyMatch(layout::has);
        boolean isVolatile = finder.facts().isVolatile(query.plan());
        var source = new Subqueries.Source(
                plan.node(),
                plan.layout().shape(),
                nested.binding(),
                isCorrelated && isVolatile ? null : nested.scope().memo(outer, isVolatile));
        return switch (query.kind()) {
            case SCALAR -> Subqueries.scalar(source);
            case EXISTS -> Subqueries.exists(source);
            case ARRAY -> Subqueries.array(source, query.type(), isNested(columns.getFirst(), query));
            case ANY, ALL -> quantified(query, source, plan.layout(), isCorrelated);
        };
    }

    private Evaluator quantified(Expr.Subquery query, Subqueries.Source source, RowLayout inner, boolean isCorrelated) {
        PlanFacts facts = scope.finder().facts();
        boolean isAll = query.kind() == Expr.Subquery.Kind.ALL;
        var rest = new ArrayList<>(Conjuncts.of(query.test()));
        EquiKeys keys = EquiKeys.extract(rest, inner::has, facts);
        if (!isAll && !isCorrelated && rest.isEmpty() && keys.areHashableWithNulls()) {
            Evaluator[] innerKeys = new ExpressionCompiler(scope, inner, subplans).compile(keys.inner());
            return Subqueries.hashed(source, new EqualityKeys(compile(keys.outer()), innerKeys, keys.types()));
        }
        PlanScope.Nested test = scope.forEachRow(inner, query.plan().outputs());
        return Subqueries.quantified(
                source, new Subqueries.RowTest(test.binding(), in(test.scope()).compile(query.test())), isAll);
    }
}
