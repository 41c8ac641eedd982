package io.headgate.sql.logical;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Traverses and rewrites logical plans. */
public final class Plans {
    private Plans() {}

    /** Returns the direct inputs, including the plans of common table expressions but not those of subqueries. */
    public static List<LogicalPlan> inputs(LogicalPlan plan) {
        var inputs = new ArrayList<LogicalPlan>();
        LogicalPlan _ = map(
                plan,
                input -> {
                    inputs.add(input);
                    return input;
                },
                UnaryOperator.identity());
        return inputs;
    }

    /** Returns the expressions of one node. Of an aggregate or window call, these are its arguments. */
    public static List<Expr> expressions(LogicalPlan plan) {
        var exprs = new ArrayList<Expr>();
        LogicalPlan _ = map(plan, UnaryOperator.identity(), expr -> {
            exprs.add(expr);
            return expr;
        });
        return exprs;
    }

    /** Returns a copy of one node, with {@code p} applied to its inputs and then {@code e} to its expressions. */
    public static LogicalPlan map(LogicalPlan plan, UnaryOperator<LogicalPlan> p, UnaryOperator<Expr> e) {
        return switch (plan) {
            case LogicalPlan.Scan _, LogicalPlan.CommonTableScan _ -> plan;
            case LogicalPlan.Values n -> new LogicalPlan.Values(n.outputs(), each(n.rows(), row -> Exprs.map(row, e)));
            case LogicalPlan.Filter n -> new LogicalPlan.Filter(p.apply(n.input()), e.apply(n.condition()));
            case LogicalPlan.Project n -> new LogicalPlan.Project(p.apply(n.input()), assignments(n.assignments(), e));
            case LogicalPlan.ProjectSet n ->
                new LogicalPlan.ProjectSet(
                        p.apply(n.input()),
                        each(n.calls(), c -> new LogicalPlan.SetCall(e.apply(c.value()), c.outputs(), c.expandsRow())),
                        n.ordinality());
            case LogicalPlan.Join n ->
                new LogicalPlan.Join(n.kind(), p.apply(n.left()), p.apply(n.right()), e.apply(n.condition()));
            case LogicalPlan.Aggregate n ->
                new LogicalPlan.Aggregate(
                        p.apply(n.input()),
                        assignments(n.keys(), e),
                        n.groupingSets(),
                        each(
                                n.calls(),
                                c -> new AggregateCall(
                                        c.result(),
                                        Exprs.map(c.call(), e),
                                        c.isDistinct(),
                                        keys(c.order(), e),
                                        e.apply(c.filter()))),
                        n.setIndex());
            case LogicalPlan.Window n ->
                new LogicalPlan.Window(
                        p.apply(n.input()),
                        keys(n.partition(), e),
                        keys(n.order(), e),
                        each(
                                n.calls(),
                                c -> new WindowCall(
                                        c.result(), Exprs.map(c.call(), e), e.apply(c.filter()), frame(c.frame(), e))));
            case LogicalPlan.Sort n -> new LogicalPlan.Sort(p.apply(n.input()), keys(n.keys(), e));
            case LogicalPlan.Distinct n -> new LogicalPlan.Distinct(p.apply(n.input()), n.keys());
            case LogicalPlan.Limit n ->
                new LogicalPlan.Limit(p.apply(n.input()), e.apply(n.offset()), e.apply(n.count()), n.ties());
            case LogicalPlan.SetOperation n ->
                new LogicalPlan.SetOperation(n.kind(), n.isAll(), each(n.inputs(), p), n.outputs());
            case LogicalPlan.With n ->
                new LogicalPlan.With(
                        each(
                                n.tables(),
                                t -> new LogicalPlan.CommonTable(t.handle(), p.apply(t.plan()), t.isMaterialized())),
                        p.apply(n.input()));
            case LogicalPlan.RecursiveUnion n ->
                new LogicalPlan.RecursiveUnion(
                        p.apply(n.initial()), p.apply(n.step()), n.workingTable(), n.isAll(), n.outputs());
            case LogicalPlan.Lock n ->
                new LogicalPlan.Lock(
                        p.apply(n.input()),
                        n.targets(),
                        n.recheck() == null ? null : each(n.recheck(), step -> step.with(e.apply(step.expression()))));
            case LogicalPlan.Modify n ->
                new LogicalPlan.Modify(p.apply(n.input()), n.table(), change(n.change(), e), n.stored());
        };
    }

    private static RowChange change(RowChange change, UnaryOperator<Expr> e) {
        return switch (change) {
            case RowChange.Insert(var row, var onConflict) ->
                new RowChange.Insert(Exprs.map(row, e), onConflict == null ? null : onConflict(onConflict, e));
            case RowChange.Update(var rowId, var oldRow, var newRow) ->
                new RowChange.Update(rowId, oldRow, Exprs.map(newRow, e));
            case RowChange.Delete _ -> change;
            case RowChange.Merge(var rowId, var actions) ->
                new RowChange.Merge(rowId, each(actions, action -> mergeAction(action, e)));
        };
    }

    private static RowChange.MergeAction mergeAction(RowChange.MergeAction action, UnaryOperator<Expr> e) {
        return new RowChange.MergeAction(
                action.isMatched(),
                e.apply(action.condition()),
                assignments(action.shared(), e),
                action.change() == null ? null : change(action.change(), e));
    }

    private static RowChange.OnConflict onConflict(RowChange.OnConflict onConflict, UnaryOperator<Expr> e) {
        RowChange.ConflictUpdate update = onConflict.update();
        if (update == null) {
            return onConflict;
        }
        return new RowChange.OnConflict(
                onConflict.arbiters(),
                new RowChange.ConflictUpdate(
                        update.existing(),
                        update.excluded(),
                        e.apply(update.condition()),
                        assignments(update.shared(), e),
                        Exprs.map(update.newRow(), e)));
    }

    private static WindowFrame frame(WindowFrame frame, UnaryOperator<Expr> e) {
        return new WindowFrame(frame.mode(), edge(frame.start(), e), edge(frame.end(), e), frame.exclusion());
    }

    private static WindowFrame.Edge edge(WindowFrame.Edge edge, UnaryOperator<Expr> e) {
        return edge instanceof WindowFrame.Offset offset
                ? new WindowFrame.Offset(e.apply(offset.offset()), offset.isPreceding(), offset.inRange())
                : edge;
    }

    private static List<Assignment> assignments(List<Assignment> assignments, UnaryOperator<Expr> e) {
        return each(assignments, each -> new Assignment(each.variable(), e.apply(each.value())));
    }

    private static List<SortKey> keys(List<SortKey> keys, UnaryOperator<Expr> e) {
        return each(keys, key -> new SortKey(e.apply(key.value()), key.isDescending(), key.nullsFirst()));
    }

    /** A loop takes fewer stack frames than a stream, and plans can be deep. */
    private static <T> List<T> each(List<T> items, UnaryOperator<T> f) {
        var mapped = new ArrayList<T>(items.size());
        for (T item : items) {
            mapped.add(f.apply(item));
        }
        return mapped;
    }
}
