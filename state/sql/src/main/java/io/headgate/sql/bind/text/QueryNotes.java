package io.headgate.sql.bind.text;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.WindowCall;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.WindowSpecification;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The meaning that the binder found for the parts of a query's syntax tree, which is what printing the query needs.
 * The expressions are as they were before grouping rewrote them. Nodes and expressions are looked up by identity.
 */
public final class QueryNotes {
    /** Adds a name to a set, with the lowest number after it that makes it new, and returns what it added. */
    public static String addUnique(String name, Set<String> used) {
        String unique = name;
        for (int number = 1; !used.add(unique); number++) {
            String suffix = "_" + number;
            unique = Identifiers.truncate(name, SqlLimits.MAX_NAME_BYTES - suffix.length()) + suffix;
        }
        return unique;
    }

    /** An item of {@code FROM} that has a name. {@code relation} is null unless it is a table or view. */
    public static final class Source {
        private final String name;
        private final List<String> columns;
        private final boolean hasDuplicates;
        private final @Nullable CatalogRelation relation;

        public Source(String name, List<String> columns, @Nullable CatalogRelation relation) {
            this.name = name;
            this.columns = distinct(columns);
            hasDuplicates = !this.columns.equals(columns);
            this.relation = relation;
        }

        public String name() {
            return name;
        }

        /** Returns the names of the columns, with a number after each that repeats an earlier one. */
        public List<String> columns() {
            return columns;
        }

        public boolean hasDuplicates() {
            return hasDuplicates;
        }

        private static List<String> distinct(List<String> names) {
            var used = new LinkedHashSet<String>();
            for (String name : names) {
                addUnique(name, used);
            }
            return List.copyOf(used);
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

    /** The comparison of a row with the only row of a subquery. */
    public record RowCompared(Expr test, SqlQuery query) implements Origin {}

    /** An argument as it was written; {@code name} is null for a positional one. */
    public record Argument(@Nullable String name, Expr value) {}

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

    /** The calls that name their arguments or leave some to their defaults. */
    public final IdentityHashMap<Expr, List<Argument>> arguments = new IdentityHashMap<>();

    /** The keywords that follow the only operand of an expression: {@code COLLATE} and {@code IS UNKNOWN}. */
    public final IdentityHashMap<Expr, String> postfixes = new IdentityHashMap<>();

    public final IdentityHashMap<SqlQuery.CommonTable, Integer> bindingOrder = new IdentityHashMap<>();
    public final Set<String> commonTableNames = new HashSet<>();

    /** The position, from 1, of the column that each sort key of a set operation stands for. */
    public final IdentityHashMap<SqlExpression, Integer> columnNumbers = new IdentityHashMap<>();
}
