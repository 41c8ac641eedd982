package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.typing.FunctionResolver;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Binds a function in {@code FROM}, or the functions of {@code ROWS FROM}. */
final class FunctionSourceBinder {
    private final QueryLevel level;

    FunctionSourceBinder(QueryLevel level) {
        this.level = level;
    }

    FromSource bind(FromItem.Functions item) {
        List<FromItem.Call> written =
                item.calls().stream().flatMap(FunctionSourceBinder::splitUnnest).toList();
        FromItem.Alias alias = item.alias();
        var calls = new ArrayList<LogicalPlan.SetCall>();
        for (FromItem.Call call : written) {
            try {
                calls.add(call(call, alias != null && written.size() == 1 ? alias.name() : null));
            } catch (SqlException e) {
                throw e.at(call.expression().position());
            }
        }
        PlanVariable ordinality =
                item.ordinality() ? new PlanVariable("ordinality", Types.INT8, ValueCodec.NO_MODIFIER) : null;
        var plan = new LogicalPlan.ProjectSet(LogicalPlan.SINGLE_ROW, calls, ordinality);
        level.statement()
                .note(notes -> notes.functions.put(
                        item,
                        new QueryNotes.Functions(
                                calls, calls.stream().anyMatch(call -> level.usesColumns(call.value())))));
        List<PlanVariable> outputs = plan.outputs();
        ConstructorBinder.checkWidth(outputs.size(), item.position());
        FromEntry entry = FromEntry.ofQuery(
                level,
                BoundQuery.of(plan, outputs.stream().map(PlanVariable::name).toList(), outputs),
                alias != null
                        ? alias
                        : new FromItem.Alias(
                                level.statement().columnName(written.getFirst().expression()), List.of()));
        if (outputs.size() == 1 && !calls.getFirst().expandsRow()) {
            entry.markScalar();
        }
        return FromSource.of(entry, plan);
    }

    /** {@code unnest(a, b)} stands for {@code ROWS FROM (unnest(a), unnest(b))}. */
    private static Stream<FromItem.Call> splitUnnest(FromItem.Call item) {
        if (item.expression() instanceof SqlExpression.FunctionCall call
                && call.arguments().size() > 1
                && call.name().toString().equals("unnest")
                && !call.variadic()
                && !call.distinct()
                && call.orderBy().isEmpty()
                && item.columns().isEmpty()) {
            return call.arguments().stream()
                    .map(array ->
                            new FromItem.Call(SqlExpression.FunctionCall.of(call.name(), List.of(array)), List.of()));
        }
        return Stream.of(item);
    }

    private LogicalPlan.SetCall call(FromItem.Call call, @Nullable String alias) {
        Expr value = level.casts().typed(level.bind(call.expression(), Clause.FROM_FUNCTION));
        if (Exprs.operands(value).stream().anyMatch(ExprSearch::returnsSet)) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "set-returning functions must appear at top level of FROM");
        }
        List<DataType.Field> outputs =
                value instanceof Expr.Call function ? function.function().outputs() : List.of();
        boolean needsColumns = value.type().isSame(Types.RECORD)
                && outputs.size() < 2
                && (value.type().fields().isEmpty() || !(value instanceof Expr.RowOf));
        if (needsColumns == call.columns().isEmpty()) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    needsColumns
                            ? "a column definition list is required for functions returning \"record\""
                            : "a column definition list is only allowed for functions returning \"record\"");
        }
        if (needsColumns) {
            value = withFields(value, fields(call.columns()));
        }
        if (value.type().isRow()) {
            List<PlanVariable> fields = value.type().fields().stream()
                    .map(field -> new PlanVariable(
                            field.name(),
                            field.type(),
                            field.modifier(),
                            field.isCollatedC() || ImplicitCollation.isC(field.type())))
                    .toList();
            return new LogicalPlan.SetCall(value, fields, /* expandsRow= */ true);
        }
        String name = outputs.size() == 1 && !outputs.getFirst().name().isEmpty()
                ? outputs.getFirst().name()
                : Objects.requireNonNullElse(alias, level.statement().columnName(call.expression()));
        var result = new PlanVariable(
                name,
                value.type(),
                value.modifier(),
                level.statement().collations().isC(call.expression(), value));
        return new LogicalPlan.SetCall(value, List.of(result), /* expandsRow= */ false);
    }

    private List<DataType.Field> fields(List<FromItem.TypedColumn> columns) {
        var names = new HashSet<String>();
        var fields = new ArrayList<DataType.Field>();
        for (FromItem.TypedColumn column : columns) {
            if (!names.add(column.name())) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN, "column name \"" + column.name() + "\" specified more than once");
            }
            DataType.Field type = level.statement().type(column.type());
            fields.add(new DataType.Field(column.name(), type.type(), type.modifier()));
        }
        return fields;
    }

    /** A function that returns {@code record} learns from its result type which fields to produce. */
    private static Expr withFields(Expr value, List<DataType.Field> fields) {
        if (!(value instanceof Expr.Call call)) {
            throw SqlException.unsupported("a column definition list for an expression that is not a function call");
        }
        List<DataType> known =
                value.type().fields().stream().map(DataType.Field::type).toList();
        boolean passesRowsOn = !known.isEmpty() || call.function().name().equals("unnest");
        if (passesRowsOn
                && !FunctionResolver.areSame(
                        known, fields.stream().map(DataType.Field::type).toList())) {
            throw known.isEmpty()
                    ? SqlException.unsupported("a column definition list for rows whose fields are not known")
                    : new SqlException(
                            SqlState.DATATYPE_MISMATCH,
                            "function return row and query-specified return row do not match");
        }
        var types = new CallTypes(
                call.types().arguments(), DataType.record(fields), call.types().isVariadicArray());
        return new Expr.Call(call.function(), call.body(), call.arguments(), types, call.notation(), call.operator());
    }
}
