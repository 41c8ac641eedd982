package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.typing.CastRules;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TypeName;
import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binds statements, and the expressions and types in table definitions. */
public final class Binder {
    private Binder() {}

    /**
     * Binds a statement that may have parameters.
     *
     * @param declaredParameters the type of a parameter that is null or missing here is inferred
     */
    public static BoundStatement statement(
            SqlQuery query, BindContext context, List<@Nullable DataType> declaredParameters) {
        var statement = new StatementState(context);
        statement.untyped().declareParameters(declaredParameters);
        return statement(query, statement);
    }

    /** Binds a statement in which a parameter is an error. */
    public static BoundStatement statement(SqlQuery query, BindContext context) {
        return statement(query, new StatementState(context));
    }

    /** Returns the columns of a view that can be assigned; none if it is not updatable. */
    public static List<ColumnDefinition> updatableColumns(ViewDefinition view, BindContext context) {
        try {
            return new WriteTarget(QueryLevel.top(new StatementState(context)), view).assignableColumns();
        } catch (SqlException e) {
            if (e.state() == SqlState.QUERY_CANCELED) {
                throw e;
            }
            return List.of();
        }
    }

    /** Binds a query in order to print it. */
    public static QueryNotes notes(SqlQuery query, BindContext context) {
        var statement = new StatementState(context);
        var notes = new QueryNotes();
        statement.keep(notes);
        BoundStatement _ = statement(query, statement);
        return notes;
    }

    static BoundStatement statement(SqlQuery query, StatementState statement) {
        BoundQuery bound = QueryBinder.typed(query, QueryLevel.top(statement));
        BoundStatement.Command command = switch (query) {
            case SqlQuery.Select _, SqlQuery.Values _, SqlQuery.SetOperation _ -> BoundStatement.Command.SELECT;
            case SqlQuery.Insert _ -> BoundStatement.Command.INSERT;
            case SqlQuery.Update _ -> BoundStatement.Command.UPDATE;
            case SqlQuery.Delete _ -> BoundStatement.Command.DELETE;
            case SqlQuery.Merge _ -> BoundStatement.Command.MERGE;
        };
        return new BoundStatement(
                bound.plan(),
                command,
                QueryBinder.returnsRows(query),
                bound.fields(),
                statement.untyped().parameterTypes(),
                statement.writes(),
                statement.locks());
    }

    /**
     * Binds an expression with the restrictions of its kind. A condition is always converted to a boolean.
     *
     * @param table whose columns are in scope
     * @param target the type to which the value is assigned, or null to keep its own
     */
    public static BoundTableExpression tableExpression(
            SqlExpression expression,
            @Nullable TableDefinition table,
            TableExpressionKind kind,
            @Nullable DataType target,
            int modifier,
            BindContext context) {
        return new TableExpressionBinder(new StatementState(context), kind).bind(expression, table, target, modifier);
    }

    /** Binds an expression in order to print it, and adds to the notes. */
    public static BoundTableExpression tableExpression(
            SqlExpression expression,
            TableDefinition table,
            TableExpressionKind kind,
            @Nullable DataType target,
            int modifier,
            BindContext context,
            QueryNotes notes) {
        var statement = new StatementState(context);
        statement.keep(notes);
        return new TableExpressionBinder(statement, kind).bind(expression, table, target, modifier);
    }

    /** Returns the value of a column that an insert omits: its default, its next identity, or null. */
    public static BoundTableExpression columnDefault(
            TableDefinition table, ColumnDefinition column, BindContext context) {
        return new BoundTableExpression(new ColumnDefaults(new StatementState(context), table).of(column), List.of());
    }

    /** Resolves a type and its modifier. The field's name is the type's. */
    public static DataType.Field type(TypeName name, BindContext context) {
        return CatalogNames.type(name, context.catalog());
    }

    /** Returns the name that an expression gives a result column, which is {@code ?column?} if it suggests none. */
    public static String columnName(SqlExpression expression) {
        return ColumnNames.of(expression, _ -> ColumnNames.NONE);
    }

    public static boolean canCast(DataType source, DataType target, CastSignature.Context where, BindContext context) {
        return new CastRules(context.functions()).canCast(source, target, where);
    }
}
