package io.headgate.sql.session;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.Binder;
import io.headgate.sql.bind.BoundTableExpression;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.plan.QueryPlanner;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code EXECUTE}. */
record ExecuteCommand(SessionContext context, SessionStatement.Execute statement) implements ExecutableCommand {
    @Override
    public SqlStatement.Kind kind() {
        boolean returnsRows = context.preparedStatements()
                .find(statement.name())
                .filter(prepared ->
                        prepared.command() instanceof QueryCommand query && query.kind() == SqlStatement.Kind.ROWS)
                .isPresent();
        return returnsRows ? SqlStatement.Kind.ROWS : SqlStatement.Kind.COMMAND;
    }

    @Override
    public List<DataType.Field> columns() {
        return kind() == SqlStatement.Kind.ROWS ? target().columns() : List.of();
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        return target().start(arguments());
    }

    /** Stores the statement's rows in a new table. */
    CommandOutput createTable(SessionStatement.CreateTableAsExecute create) {
        QueryCommand source = target();
        SqlQuery query = source.query();
        if (!(query instanceof SqlQuery.Select
                || query instanceof SqlQuery.Values
                || query instanceof SqlQuery.SetOperation)) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "prepared statement is not a SELECT");
        }
        var command = new SchemaCommand(
                context,
                new SchemaStatement.CreateTableAs(create.table(), create.columns(), query, create.withData()),
                new ArrayList<@Nullable DataType>(
                        ParameterDecoder.currentTypes(source.parameters(), context.catalog())));
        command.analyze();
        CommandOutput output = command.start(arguments());
        // PostgreSQL counts the rows here, although it does not for a query that is written out.
        return create.withData() ? output : CommandOutput.done("SELECT 0");
    }

    QueryCommand target() {
        if (context.preparedStatements().get(statement.name()).command() instanceof QueryCommand query) {
            return query;
        }
        throw SqlException.unsupported("EXECUTE of a statement that PREPARE cannot create");
    }

    /** Evaluates the arguments. PostgreSQL ignores them if the statement has no parameters. */
    @Nullable
    Object[] arguments() {
        List<DataType> declared = target().parameters();
        @Nullable Object[] values = new Object[declared.size()];
        if (declared.isEmpty()) {
            return values;
        }
        if (declared.size() != statement.arguments().size()) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "wrong number of parameters for prepared statement \"" + statement.name() + "\"");
        }
        BindContext binding = context.bindContext(context.catalog());
        List<DataType> types = ParameterDecoder.currentTypes(declared, binding.catalog());
        for (int i = 0; i < values.length; i++) {
            BoundTableExpression bound = Binder.tableExpression(
                    statement.arguments().get(i),
                    /* table= */ null,
                    TableExpressionKind.EXECUTE_ARGUMENT,
                    types.get(i),
                    ValueCodec.NO_MODIFIER,
                    binding);
            values[i] = QueryPlanner.compile(bound, binding).evaluate(new Object[0], context);
        }
        return values;
    }
}
