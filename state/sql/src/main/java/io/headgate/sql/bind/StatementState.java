package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprKey;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.bind.typing.ExplicitCollations;
import io.headgate.sql.bind.typing.FunctionResolver;
import io.headgate.sql.bind.typing.OperatorResolver;
import io.headgate.sql.bind.typing.UntypedValues;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all query levels of a statement share. */
final class StatementState {
    private final BindContext context;
    private final UntypedValues untyped;
    private final CastBuilder casts;
    private final OperatorResolver operators;
    private final FunctionResolver functions;
    private final ExplicitCollations collations;

    /** The entry of {@code FROM} that provides each variable, or each reference to a whole row. */
    private final IdentityHashMap<Expr, FromEntry> origins = new IdentityHashMap<>();

    /** The level that computes each result of an aggregate or of {@code GROUPING}. */
    private final IdentityHashMap<Expr, QueryLevel> aggregateLevels = new IdentityHashMap<>();

    /** The enclosing constructs that a recursive reference must not cross, outermost first. */
    private final List<String> recursionBarriers = new ArrayList<>();

    /** The name of each scalar subquery's column, which is also the default name for its value. */
    private final IdentityHashMap<SqlQuery, String> subqueryNames = new IdentityHashMap<>();

    /** Null unless the caller wants them, and while other text than the caller's is bound. */
    private @Nullable List<TextReference> references;

    private final Map<Integer, SqlQuery> parsedViews = new HashMap<>();
    private final Set<Integer> expandingViews = new HashSet<>();
    /** Null unless the caller prints the query, and while other text is bound. */
    private @Nullable QueryNotes notes;

    /** The columns that {@code *} skips. */
    private final Set<Expr> hiddenColumns = new HashSet<>();

    private int commonTables;
    private int nesting;
    private int deepest;
    private int size;
    private boolean writes;
    private boolean locks;

    StatementState(BindContext context) {
        this(context, null);
    }

    /** Creates the state for text whose references are added to a list. */
    StatementState(BindContext context, @Nullable List<TextReference> references) {
        this.context = context;
        this.references = references;
        untyped = new UntypedValues(
                context.values(), (position, value) -> record(() -> new TextReference.Literal(position, value)));
        casts = new CastBuilder(context.functions(), untyped);
        operators = new OperatorResolver(context.functions(), casts);
        collations = new ExplicitCollations(context.functions());
        functions = new FunctionResolver(context.functions(), casts);
    }

    SchemaCatalog catalog() {
        return context.catalog();
    }

    UntypedValues untyped() {
        return untyped;
    }

    CastBuilder casts() {
        return casts;
    }

    OperatorResolver operators() {
        return operators;
    }

    FunctionResolver functions() {
        return functions;
    }

    ExplicitCollations collations() {
        return collations;
    }

    IdentityHashMap<Expr, FromEntry> origins() {
        return origins;
    }

    IdentityHashMap<Expr, QueryLevel> aggregateLevels() {
        return aggregateLevels;
    }

    List<String> recursionBarriers() {
        return recursionBarriers;
    }

    IdentityHashMap<SqlQuery, String> subqueryNames() {
        return subqueryNames;
    }

    /** Returns the default name of the column for an expression that is already bound. */
    String columnName(SqlExpression expression) {
        return ColumnNames.of(expression, subquery -> subqueryNames.getOrDefault(subquery.query(), ColumnNames.NONE));
    }

    boolean writes() {
        return writes;
    }

    boolean locks() {
        return locks;
    }

    void markWriting() {
        writes = true;
    }

    void markLocking() {
        locks = true;
    }

    /** Counts expressions or columns that were built. Views and {@code *} let a short statement expand to many. */
    void count(int nodes) {
        context.values().checkCancelled();
        size += nodes;
        if (size > SqlLimits.MAX_BOUND_NODES) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "statement expands to more than " + SqlLimits.MAX_BOUND_NODES + " expressions and columns");
        }
    }

    /** Binds a query inside another. */
    <T> T nested(Supplier<T> binding) {
        reach(1);
        nesting++;
        T bound = binding.get();
        nesting--;
        return bound;
    }

    /** Runs a binding, and returns how many levels deep its queries are nested. */
    int height(Runnable binding) {
        int enclosing = deepest;
        deepest = nesting;
        binding.run();
        int height = deepest - nesting;
        deepest = Math.max(deepest, enclosing);
        return height;
    }

    /** Checks that the plan can extend so many levels below the current query. */
    void reach(int height) {
        deepest = Math.max(deepest, nesting + height);
        if (deepest > SqlLimits.MAX_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "queries and views are nested more than " + SqlLimits.MAX_DEPTH + " levels deep");
        }
    }

    /** Binds a part in which a recursive query that encloses it cannot refer to itself. */
    <T> T withoutRecursion(String construct, Supplier<T> binding) {
        recursionBarriers.add(construct);
        T bound = binding.get();
        recursionBarriers.removeLast();
        return bound;
    }

    /** Binds text that is not part of the statement, such as a view's query. Its positions mean nothing outside. */
    <T> T inStoredText(Supplier<T> binding) {
        List<TextReference> suspended = references;
        QueryNotes suspendedNotes = notes;
        references = null;
        notes = null;
        try {
            return binding.get();
        } catch (SqlException e) {
            throw e.withoutPosition();
        } finally {
            references = suspended;
            notes = suspendedNotes;
        }
    }

    /** Binds the query of a view. */
    <T> T expand(ViewDefinition view, Function<SqlQuery, T> binding) {
        if (!expandingViews.add(view.oid())) {
            throw new SqlException(
                    SqlState.INVALID_OBJECT_DEFINITION, "infinite recursion detected in view \"" + view.name() + "\"");
        }
        // A view takes more stack than a subquery, so it counts as a further level.
        try {
            T bound = nested(() -> inStoredText(() ->
                    binding.apply(parsedViews.computeIfAbsent(view.oid(), _ -> SqlParser.query(view.querySql())))));
            expandingViews.remove(view.oid());
            return bound;
        } catch (SqlException e) {
            throw e.within("view \"" + view.name() + "\"");
        }
    }

    /** Starts to keep the notes that a printer needs. */
    void keep(QueryNotes kept) {
        notes = kept;
    }

    /** Returns whether the query of a view is being bound. */
    boolean isInView() {
        return !expandingViews.isEmpty();
    }

    /** Returns whether the statement is bound to be printed, and will not run. */
    boolean isForPrinting() {
        return notes != null;
    }

    void note(Consumer<QueryNotes> note) {
        if (notes != null) {
            note.accept(notes);
        }
    }

    Set<Expr> hiddenColumns() {
        return hiddenColumns;
    }

    void countCommonTable() {
        if (++commonTables > SqlLimits.MAX_COMMON_TABLES) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a statement can have at most " + SqlLimits.MAX_COMMON_TABLES + " WITH queries");
        }
    }

    void record(Supplier<TextReference> reference) {
        if (references != null) {
            references.add(reference.get());
        }
    }

    /** Resolves a type, and records the reference to it. */
    DataType.Field type(TypeName name) {
        DataType.Field type = CatalogNames.type(name, catalog());
        record(() -> new TextReference.Type(name.position(), type.type()));
        return type;
    }

    /** Returns a value that is equal for expressions that mean the same. */
    ExprKey key(Expr expr) {
        return ExprKey.of(expr, context.values());
    }
}
