package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.algebra.SharedOperands;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.catalog.LegacyJson;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Binds subscripts and field selections, for reading a part of a value and for assigning to one. */
final class IndirectionBinder {
    private final QueryLevel level;
    private final CastBuilder casts;

    IndirectionBinder(QueryLevel level) {
        this.level = level;
        casts = level.casts();
    }

    Expr bind(SqlExpression.Indirection indirection) {
        return bind(indirection, indirection.steps());
    }

    /** Binds {@code (row).*}. As in PostgreSQL, the row is evaluated once for each field. */
    List<BoundQuery.Output> expand(SqlExpression.Indirection indirection) {
        List<SqlExpression.Step> steps =
                indirection.steps().subList(0, indirection.steps().size() - 1);
        Expr row = bind(indirection, steps);
        if (!row.type().isRow()) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "type " + row.type() + " is not composite");
        }
        List<String> fields = fieldNames(row, level.statement());
        if (hidesFields(row, level.statement())) {
            throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "record type has not been registered");
        }
        var outputs = new ArrayList<BoundQuery.Output>();
        for (int i = 0; i < fields.size(); i++) {
            Expr copy = i == 0 || row instanceof Expr.RowOf ? row : bind(indirection, steps);
            outputs.add(new BoundQuery.Output(fields.get(i), selected(copy, i, level.statement())));
        }
        return outputs;
    }

    /** Returns a row's field, or null if the value has none of that name. */
    static @Nullable Expr field(Expr row, String name, StatementState statement) {
        List<String> names = hidesFields(row, statement) ? List.of() : fieldNames(row, statement);
        int index = names.indexOf(name);
        if (index != names.lastIndexOf(name) && wholeRowOf(row, statement) != null) {
            throw ColumnResolver.ambiguous(name);
        }
        return index < 0 ? null : selected(row, index, statement);
    }

    /** The fields of an entry of {@code FROM} go by its column aliases. */
    private static List<String> fieldNames(Expr row, StatementState statement) {
        FromEntry entry = wholeRowOf(row, statement);
        return entry == null
                ? row.type().fields().stream().map(DataType.Field::name).toList()
                : entry.columns().stream().map(FromEntry.Column::name).toList();
    }

    private static @Nullable FromEntry wholeRowOf(Expr row, StatementState statement) {
        FromEntry entry = statement.origins().get(row);
        return entry != null && entry.isWholeRow(row) ? entry : null;
    }

    /** Returns a field that the statement selects. For printing, a {@code ROW} constructor stays around it. */
    private static Expr selected(Expr row, int index, StatementState statement) {
        if (!row.type().isSame(Types.RECORD)) {
            statement
                    .catalog()
                    .relation(row.type().definition().schema(), row.type().name())
                    .ifPresent(relation -> {
                        var column = new TextReference.StoredColumn(
                                relation.oid(), relation.columns().get(index).number(), /* isAliased= */ false);
                        statement.record(() -> new TextReference.IndirectColumn(column));
                    });
        }
        if (statement.isForPrinting() && !statement.origins().containsKey(row)) {
            DataType.Field field = row.type().fields().get(index);
            return new Expr.FieldOf(row, index, field.type(), field.modifier());
        }
        return fieldOf(row, index);
    }

    /** PostgreSQL knows the fields of an anonymous row only if it can trace them to a constructor or function. */
    private static boolean hidesFields(Expr row, StatementState statement) {
        return row.type().isSame(Types.RECORD)
                && switch (row) {
                    case Expr.RowOf _ -> false;
                    case Expr.Call call -> call.function().outputs().size() < 2;
                    case PlanVariable _ when !statement.origins().containsKey(row) -> true;
                    case PlanVariable _, Expr.FieldOf _ -> row.type().fields().isEmpty();
                    default -> true;
                };
    }

    static List<Expr> fieldsOf(Expr row) {
        return IntStream.range(0, row.type().fields().size())
                .mapToObj(i -> fieldOf(row, i))
                .toList();
    }

    /** Returns {@code container} with the part that the steps lead to replaced by a value. */
    Expr assign(Expr container, List<SqlExpression.Step> steps, Expr value, String column) {
        var shared = new SharedOperands();
        if (steps.getFirst() instanceof SqlExpression.Step.AllFields) {
            throw allFields();
        }
        if (steps.getFirst() instanceof SqlExpression.Step.Field(String name)) {
            int index = assignedField(container.type(), name, column);
            var fields = new ArrayList<>(fieldsOf(shared.evaluatedOnce(container)));
            fields.set(index, assignPart(fields.get(index), steps.subList(1, steps.size()), value, column));
            return shared.around(new Expr.RowOf(fields, container.type()));
        }
        int count = leadingSubscripts(steps);
        List<SqlExpression.Step> rest = steps.subList(count, steps.size());
        Expr base = rest.isEmpty() ? container : shared.evaluatedOnce(container);
        Expr part = subscripted(base, steps.subList(0, count));
        Expr assigned = assignPart(part, rest, value, column);
        // The subscripts are bound again if the old part is used too, since an expression must occur only once.
        if (!((rest.isEmpty() ? part : subscripted(base, steps.subList(0, count)))
                instanceof Expr.Subscripted target)) {
            throw SqlException.unsupported("an assignment to a part of type " + base.type());
        }
        Expr whole = target.container();
        return shared.around(new Expr.Subscripted(
                whole, target.subscripts(), target.isSlice(), assigned, whole.type(), whole.modifier()));
    }

    private Expr assignPart(Expr part, List<SqlExpression.Step> rest, Expr value, String column) {
        if (!rest.isEmpty()) {
            return assign(part, rest, value, column);
        }
        return casts.assign(
                value,
                part.type(),
                part.modifier(),
                () -> "assignment to a part of \"%s\" requires type %s but expression is of type %s"
                        .formatted(column, part.type(), value.type()));
    }

    private static int assignedField(DataType type, String name, String column) {
        int index = type.fields().stream().map(DataType.Field::name).toList().indexOf(name);
        if (index < 0) {
            throw new SqlException(
                    type.isRow() ? SqlState.UNDEFINED_COLUMN : SqlState.DATATYPE_MISMATCH,
                    "cannot assign to field \"%s\" of column \"%s\" of type %s".formatted(name, column, type));
        }
        return index;
    }

    private Expr bind(SqlExpression.Indirection indirection, List<SqlExpression.Step> steps) {
        Expr value = level.bind(indirection.base());
        int next = 0;
        while (next < steps.size()) {
            int subscripts = leadingSubscripts(steps.subList(next, steps.size()));
            if (subscripts > 0) {
                value = subscripted(value, steps.subList(next, next + subscripts));
            } else if (steps.get(next) instanceof SqlExpression.Step.Field(String name)) {
                value = select(value, name, indirection.position());
            } else {
                throw allFields();
            }
            next += Math.max(subscripts, 1);
        }
        return value;
    }

    private Expr select(Expr row, String name, int position) {
        return new CallBinder(level)
                .attribute(row, name, position)
                .orElseThrow(() -> row.type().isRow()
                        ? new SqlException(
                                SqlState.UNDEFINED_COLUMN,
                                "column \"" + name + "\" not found in data type " + row.type())
                        : new SqlException(
                                SqlState.WRONG_OBJECT_TYPE,
                                "column notation ." + name + " applied to type " + row.type()
                                        + ", which is not a composite type"));
    }

    private Expr subscripted(Expr container, List<SqlExpression.Step> steps) {
        DataType type = container.type();
        boolean isSlice = steps.stream().anyMatch(SqlExpression.Step.Slice.class::isInstance);
        if (type == Types.JSONB || type == LegacyJson.TYPE) {
            if (isSlice) {
                throw new SqlException(SqlState.DATATYPE_MISMATCH, "jsonb subscript does not support slices");
            }
            List<Expr.Subscript> path = steps.stream().map(this::pathElement).toList();
            return new Expr.Subscripted(
                    casts.implicit(container, Types.JSONB), path, false, null, Types.JSONB, ValueCodec.NO_MODIFIER);
        }
        if (type == Types.NAME
                && steps.size() == 1
                && steps.getFirst() instanceof SqlExpression.Step.Subscript(SqlExpression.NumberLiteral index)
                && index.text().equals("0")) {
            // Queries on the catalog read the first byte of a name this way.
            return casts.explicit(casts.implicit(container, Types.TEXT), Types.CHAR, ValueCodec.NO_MODIFIER);
        }
        if (!type.isArray()) {
            throw type == Types.NAME || !type.isSupported()
                    ? SqlException.unsupported("a subscript on type " + type)
                    : new SqlException(
                            SqlState.DATATYPE_MISMATCH,
                            "cannot subscript type " + type + " because it does not support subscripting");
        }
        List<Expr.Subscript> subscripts =
                steps.stream().map(step -> dimension(step, isSlice)).toList();
        if (subscripts.size() > SqlLimits.MAX_ARRAY_DIMENSIONS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "an array has at most " + SqlLimits.MAX_ARRAY_DIMENSIONS + " dimensions");
        }
        DataType result = isSlice ? type.element().array() : type.element();
        return new Expr.Subscripted(container, subscripts, isSlice, null, result, container.modifier());
    }

    private Expr.Subscript dimension(SqlExpression.Step step, boolean isSlice) {
        if (step instanceof SqlExpression.Step.Slice(var lower, var upper)) {
            return new Expr.Subscript(index(lower), index(upper));
        }
        Expr index = index(((SqlExpression.Step.Subscript) step).index());
        return new Expr.Subscript(isSlice ? new Expr.Constant(Types.INT4, 1) : null, index);
    }

    private @Nullable Expr index(@Nullable SqlExpression index) {
        return index == null
                ? null
                : casts.assign(
                        level.bind(index),
                        Types.INT4,
                        ValueCodec.NO_MODIFIER,
                        () -> "array subscript must have type integer");
    }

    private Expr.Subscript pathElement(SqlExpression.Step step) {
        Expr key = level.bind(((SqlExpression.Step.Subscript) step).index());
        for (DataType type : List.of(Types.TEXT, Types.INT4)) {
            if (casts.rules().canCast(key.type(), type, CastSignature.Context.IMPLICIT)) {
                return new Expr.Subscript(null, casts.implicit(key, type));
            }
        }
        throw new SqlException(
                SqlState.DATATYPE_MISMATCH, "a jsonb subscript must be integer or text, not type " + key.type());
    }

    private static int leadingSubscripts(List<SqlExpression.Step> steps) {
        return (int) steps.stream()
                .takeWhile(step ->
                        step instanceof SqlExpression.Step.Subscript || step instanceof SqlExpression.Step.Slice)
                .count();
    }

    private static Expr fieldOf(Expr row, int index) {
        if (row instanceof Expr.RowOf constructor && !ExprSearch.returnsSet(row)) {
            return constructor.fields().get(index);
        }
        DataType.Field field = row.type().fields().get(index);
        return new Expr.FieldOf(row, index, field.type(), field.modifier());
    }

    private static SqlException allFields() {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "row expansion via \"*\" is not supported here");
    }
}
