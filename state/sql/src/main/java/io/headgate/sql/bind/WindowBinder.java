package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.logical.WindowCall;
import io.headgate.sql.logical.WindowFrame;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.WindowSpecification;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds the windows of one query level, and collects the calls over them. */
final class WindowBinder {
    /** A bound window, whose frame is null if none is written. */
    private record Definition(
            List<SortKey> partition,
            List<SortKey> order,
            @Nullable WindowFrame frame,
            int position) {}

    /** A key of a window, as an entry of the select list. */
    private record Key(SelectList.Entry entry, boolean isDescending, boolean nullsFirst) {}

    /** The partitioning and order that the calls of one plan node share. */
    private record Ordering(List<Key> partition, List<Key> order) {}

    private record Use(WindowCall call, Definition window) {}

    private final QueryLevel level;
    private final SequencedMap<String, Definition> named = new LinkedHashMap<>();
    private final Map<List<Object>, Use> usesByIdentity = new LinkedHashMap<>();
    /** The result of each call, with the position of its window. */
    private final Map<Expr, Integer> results = new HashMap<>();

    private final Map<Ordering, List<WindowCall>> nodes = new LinkedHashMap<>();

    WindowBinder(QueryLevel level) {
        this.level = level;
    }

    boolean hasCalls() {
        return !results.isEmpty();
    }

    /** Returns whether an expression uses the result of a window function of this level. */
    boolean occursIn(Expr value) {
        return hasCalls() && Exprs.contains(value, part -> part instanceof PlanVariable && results.containsKey(part));
    }

    /** Binds the {@code WINDOW} clause. */
    void declare(List<SqlQuery.NamedWindow> windows) {
        for (SqlQuery.NamedWindow window : windows) {
            if (named.put(window.name(), bind(window.window())) != null) {
                throw new SqlException(SqlState.WINDOWING_ERROR, "window \"" + window.name() + "\" is already defined")
                        .at(window.window().position());
            }
        }
    }

    /** Returns the variable for the result of a call. */
    Expr call(Expr.Call call, Expr filter, WindowSpecification over) {
        if (occursIn(call)) {
            throw new SqlException(SqlState.WINDOWING_ERROR, "window function calls cannot be nested");
        }
        level.clause().checkWindowCall();
        Definition window = over.reference() ? base(over) : bind(over);
        WindowFrame frame = Objects.requireNonNullElse(window.frame(), FrameBinder.DEFAULT);
        var bound = new WindowCall(PlanVariable.of(call.function().name(), call), call, filter, frame);
        Use use = usesByIdentity.computeIfAbsent(identity(bound, window), _ -> new Use(bound, window));
        results.putIfAbsent(use.call().result(), over.position());
        level.statement()
                .note(notes -> notes.origins.putIfAbsent(use.call().result(), new QueryNotes.Windowed(bound, over)));
        return use.call().result();
    }

    /** Adds the keys of all windows to the select list, after those of the other clauses. */
    void complete(SelectList list) {
        named.values().forEach(window -> ordering(window, list));
        for (Use use : usesByIdentity.values()) {
            nodes.computeIfAbsent(ordering(use.window(), list), _ -> new ArrayList<>())
                    .add(use.call());
        }
        if (nodes.size() > SqlLimits.MAX_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a query can have at most " + SqlLimits.MAX_DEPTH + " different windows");
        }
    }

    /** Rewrites the arguments of the calls. The function also gets the position for its errors. */
    void rewrite(BiFunction<Expr, Integer, Expr> rewriter) {
        for (List<WindowCall> calls : nodes.values()) {
            calls.replaceAll(call -> {
                UnaryOperator<Expr> rewrite = expr -> rewriter.apply(expr, results.getOrDefault(call.result(), 0));
                return new WindowCall(
                        call.result(), Exprs.map(call.call(), rewrite), rewrite.apply(call.filter()), call.frame());
            });
        }
    }

    /** Stacks the windows on the input. The last one decides the order of the rows, so the order is PostgreSQL's. */
    LogicalPlan above(LogicalPlan input) {
        LogicalPlan plan = withComputedKeys(input);
        for (Ordering ordering :
                nodes.keySet().stream().sorted(WindowBinder::compare).toList()) {
            plan = new LogicalPlan.Window(
                    plan,
                    sortKeys(ordering.partition()),
                    sortKeys(ordering.order()),
                    Objects.requireNonNull(nodes.get(ordering)));
        }
        return plan;
    }

    /** Evaluates each key once for all windows and the select list: it may be volatile or return a set. */
    private LogicalPlan withComputedKeys(LogicalPlan input) {
        var computed = new ArrayList<Assignment>();
        for (Ordering ordering : nodes.keySet()) {
            for (Key key : allKeys(ordering)) {
                Expr value = key.entry().value();
                if (!(value instanceof PlanVariable)) {
                    computed.add(new Assignment(PlanVariable.of("key", value), value));
                    key.entry().replace(computed.getLast().variable());
                }
            }
        }
        return PlanSteps.extend(PlanSteps.expandSets(input, computed), computed);
    }

    /** Keys that were mentioned later come first, and a window precedes those that need a prefix of its keys. */
    private static int compare(Ordering one, Ordering other) {
        Comparator<Key> byKey = Comparator.<Key>comparingInt(key -> key.entry().keyNumber())
                .thenComparing(Key::isDescending)
                .thenComparing(Key::nullsFirst);
        List<Key> left = allKeys(one);
        List<Key> right = allKeys(other);
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = byKey.compare(right.get(i), left.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(right.size(), left.size());
    }

    private static List<Key> allKeys(Ordering ordering) {
        return Stream.concat(ordering.partition().stream(), ordering.order().stream())
                .distinct()
                .toList();
    }

    private static List<SortKey> sortKeys(List<Key> keys) {
        return keys.stream()
                .map(key -> new SortKey(key.entry().value(), key.isDescending(), key.nullsFirst()))
                .toList();
    }

    private static Ordering ordering(Definition window, SelectList list) {
        List<Key> order = window.order().stream()
                .map(key -> new Key(list.key(key.value(), window.position()), key.isDescending(), key.nullsFirst()))
                .toList();
        var partition = new ArrayList<Key>();
        for (SortKey key : window.partition()) {
            // A partition key that is also a sort key takes that direction.
            SelectList.Entry entry = list.key(key.value(), window.position());
            partition.add(order.stream()
                    .filter(each -> each.entry() == entry)
                    .findFirst()
                    .orElseGet(() -> new Key(entry, false, false)));
        }
        return new Ordering(partition, order);
    }

    private Definition bind(WindowSpecification window) {
        var seen = new HashSet<List<Object>>();
        List<SortKey> order = window.orderBy().stream()
                .map(item -> new SortKey(key(item.expression()), item.descending(), item.nullsFirst()))
                .filter(key -> seen.add(List.of(level.statement().key(key.value()), key.isDescending())))
                .toList();
        List<SortKey> partition = window.partitionBy().stream()
                .map(each -> new SortKey(key(each), false, false))
                .toList();
        try {
            if (window.base() != null) {
                Definition base = base(window);
                checkExtension(window, base);
                partition = base.partition();
                order = order.isEmpty() ? base.order() : order;
            }
            WindowFrame frame = window.frame() == null ? null : new FrameBinder(level, order).bind(window.frame());
            return new Definition(partition, order, frame, window.position());
        } catch (SqlException e) {
            throw e.at(window.position());
        }
    }

    private Expr key(SqlExpression key) {
        Expr value = level.casts().typed(level.bind(key, Clause.WINDOW_KEY));
        level.note(key, value);
        return value;
    }

    private Definition base(WindowSpecification window) {
        Definition base = named.get(window.base());
        if (base == null) {
            throw new SqlException(SqlState.UNDEFINED_OBJECT, "window \"" + window.base() + "\" does not exist")
                    .at(window.position());
        }
        return base;
    }

    private static void checkExtension(WindowSpecification window, Definition base) {
        String name = "window \"" + window.base() + "\"";
        if (!window.partitionBy().isEmpty()) {
            throw new SqlException(SqlState.WINDOWING_ERROR, "cannot override PARTITION BY clause of " + name);
        }
        if (!window.orderBy().isEmpty() && !base.order().isEmpty()) {
            throw new SqlException(SqlState.WINDOWING_ERROR, "cannot override ORDER BY clause of " + name);
        }
        if (base.frame() != null) {
            throw new SqlException(SqlState.WINDOWING_ERROR, "cannot copy " + name + " because it has a frame clause");
        }
    }

    private List<Object> identity(WindowCall call, Definition window) {
        StatementState statement = level.statement();
        WindowFrame frame = call.frame();
        var identity = new ArrayList<Object>(
                List.of(statement.key(call.call()), statement.key(call.filter()), frame.mode(), frame.exclusion()));
        for (WindowFrame.Edge edge : List.of(frame.start(), frame.end())) {
            identity.add(
                    edge instanceof WindowFrame.Offset offset
                            ? List.of(statement.key(offset.offset()), offset.isPreceding())
                            : edge);
        }
        for (List<SortKey> keys : List.of(window.partition(), window.order())) {
            identity.add(keys.stream()
                    .map(key -> List.of(statement.key(key.value()), key.isDescending(), key.nullsFirst()))
                    .toList());
        }
        if (ExprSearch.isVolatile(call.call())) {
            identity.add(call.result());
        }
        return identity;
    }
}
