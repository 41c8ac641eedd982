package io.headgate.sql.bind.text;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.WindowCall;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.WindowSpecification;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The meaning that the binder found for the parts of a query's syntax tree, which is what printing the query needs.
 * The expressions are as they were before grouping rewrote them. Nodes and expressions are looked up by identity.
 */
public final class QueryNotes {
    /** An item of {@code FROM} other than a join. {@code relation} is null unless it is a table or view. */
    public static final class Source {
        private final String name;
        private final List<String> columns;
        private final @Nullable CatalogRelation relation;

        public Source(String name, List<String> columns, @Nullable CatalogRelation relation) {
            this.name = name;
            this.columns = columns;
            this.relation = relation;
        }

        public String name() {
            return name;
        }

        public List<String> columns() {
            return columns;
        }

        public @Nullable CatalogRelation relation() {
            return relation;
        }
    }

    /** The origin of an expression that does not show how it was written. */
    public sealed interface Origin {}

    /** A column, or the whole row. {@code source} is null for a column that a join merges. */
    public record Column(@Nullable Source source, String name, boolean isWholeRow) implements Origin {}

    /** The result of an aggregate function. */
    public record Aggregated(AggregateCall call) implements Origin {}

    /** The result of a window function. */
    public record Windowed(WindowCall call, WindowSpecification over) implements Origin {}

    /** The result of {@code GROUPING}. */
    public record Grouping(List<Expr> arguments) implements Origin {}

    /** A literal of a select list, which a set operation gave a type. */
    public record Typed(Expr literal) implements Origin {}

    /** The functions of an item of {@code FROM}, and whether they refer to preceding items. */
    public record Functions(List<LogicalPlan.SetCall> calls, boolean isLateral) {}

    /** The keys of the clauses, and the conditions, limits and offsets. */
    public final IdentityHashMap<SqlExpression, Expr> values = new IdentityHashMap<>();

    public final IdentityHashMap<SqlQuery.Select, List<BoundQuery.Output>> selectLists = new IdentityHashMap<>();
    public final IdentityHashMap<SqlQuery.Values, List<List<Expr>>> rows = new IdentityHashMap<>();
    public final IdentityHashMap<FromItem, Source> sources = new IdentityHashMap<>();
    public final IdentityHashMap<FromItem, Functions> functions = new IdentityHashMap<>();
    public final IdentityHashMap<Expr, Origin> origins = new IdentityHashMap<>();
    public final IdentityHashMap<LogicalPlan, SqlQuery> subqueries = new IdentityHashMap<>();

    public final Set<String> commonTableNames = new HashSet<>();

    /** The position, from 1, of the column that each sort key of a set operation stands for. */
    public final IdentityHashMap<SqlExpression, Integer> columnNumbers = new IdentityHashMap<>();
}
