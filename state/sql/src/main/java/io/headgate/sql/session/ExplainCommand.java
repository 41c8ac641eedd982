package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.copy.OptionValues;
import io.headgate.sql.syntax.tree.StatementOption;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code EXPLAIN}. Options that only add or remove details of PostgreSQL's plans are accepted and have no effect. */
record ExplainCommand(SessionContext context, ExecutableCommand explained, List<StatementOption> options)
        implements ExecutableCommand {
    private static final List<DataType.Field> COLUMNS = List.of(new DataType.Field("QUERY PLAN", Types.TEXT));

    @Override
    public SqlStatement.Kind kind() {
        return SqlStatement.Kind.ROWS;
    }

    @Override
    public void analyze() {
        explained.analyze();
    }

    @Override
    public List<DataType> parameters() {
        return explained.parameters();
    }

    @Override
    public List<DataType.Field> columns() {
        return COLUMNS;
    }

    @Override
    public CommandOutput start(@Nullable Object[] parameters) {
        QueryCommand query = switch (explained) {
            case QueryCommand direct -> direct;
            case ExecuteCommand execute -> execute.target();
            case DeclareCommand declare -> declare.query();
            default -> throw SqlException.unsupported("EXPLAIN of this statement");
        };
        @Nullable Object[] arguments = explained instanceof ExecuteCommand execute ? execute.arguments() : parameters;
        QueryPlan plan = isAnalyze() ? query.prepareToRun() : query.plan();
        var lines = new ArrayList<String>();
        if (isAnalyze()) {

            lines.addAll(plan.executable().explainAnalyze(context, context.scope().snapshot, arguments));
            lines.addAll(context.systemTableReads().remarks());
        } else {
            lines.addAll(plan.executable().explain(context));
        }
        return CommandOutput.of(COLUMNS, lines.stream().map(List::of).toList(), "EXPLAIN");
    }

    private boolean isAnalyze() {
        var enabled = new HashSet<String>();
        for (StatementOption option : options) {
            switch (option.name()) {
                case "analyze", "verbose", "costs", "settings", "buffers", "wal", "timing", "summary" -> {
                    if (OptionValues.bool(option)) {
                        enabled.add(option.name());
                    } else {
                        enabled.remove(option.name());
                    }
                }
                case "format" -> checkFormat(OptionValues.text(option));
                default ->
                    throw new SqlException(
                                    SqlState.SYNTAX_ERROR, "unrecognized EXPLAIN option \"" + option.name() + "\"")
                            .at(option.position());
            }
        }
        boolean isAnalyze = enabled.contains("analyze");
        if (!isAnalyze && (enabled.contains("wal") || enabled.contains("timing"))) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "the EXPLAIN options WAL and TIMING require ANALYZE");
        }
        return isAnalyze;
    }

    private static void checkFormat(String format) {
        switch (format) {
            case "text" -> {}
            case "json", "xml", "yaml" -> throw SqlException.unsupported("EXPLAIN in the format " + format);
            default ->
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "unrecognized value for EXPLAIN option \"format\": \"" + format + "\"");
        }
    }
}
