package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Binds the constructors of arrays and rows, and lists of values in which {@code *} stands for several. */
final class ConstructorBinder {
    private final QueryLevel level;
    private final CastBuilder casts;

    ConstructorBinder(QueryLevel level) {
        this.level = level;
        casts = level.casts();
    }

    /**
     * Binds {@code ARRAY[...]}.
     *
     * @param target the array type to which it is cast, which then decides the type of the elements
     */
    Expr array(SqlExpression.ArrayConstructor array, DataType.@Nullable Field target) {
        var elements = new ArrayList<Expr>();
        for (SqlExpression element : array.elements()) {
            elements.add(
                    element instanceof SqlExpression.ArrayConstructor inner
                            ? array(inner, target)
                            : level.bind(element));
        }
        boolean isNested = elements.stream().anyMatch(element -> element.type().isArray());
        if (target != null) {
            DataType type = isNested ? target.type() : target.type().element();
            List<Expr> cast = Exprs.map(elements, element -> casts.explicit(element, type, target.modifier()));
            return new Expr.ArrayOf(cast, target.type(), target.modifier());
        }
        if (elements.isEmpty()) {
            throw new SqlException(SqlState.INDETERMINATE_DATATYPE, "cannot determine type of empty array")
                    .withHint("Cast it, as in ARRAY[]::integer[].");
        }
        List<Expr> unified = casts.unify(elements, "ARRAY");
        DataType common = CastBuilder.typeOf(unified);
        return new Expr.ArrayOf(unified, isNested ? common : common.array(), CastBuilder.commonModifier(unified));
    }

    Expr row(SqlExpression.RowConstructor row) {
        List<Expr> values = list(row.fields());
        var fields = new ArrayList<DataType.Field>();
        for (Expr value : values) {
            fields.add(new DataType.Field("f" + (fields.size() + 1), value.type(), value.modifier()));
        }
        return new Expr.RowOf(values, DataType.record(fields));
    }

    /** Binds the items of a row constructor or of {@code VALUES}. */
    List<Expr> list(List<SqlExpression> items) {
        var values = new ArrayList<Expr>(items.size());
        for (SqlExpression item : items) {
            if (isStar(item)) {
                expand(item).forEach(output -> values.add(output.value()));
            } else {
                values.add(level.bindItem(item));
            }
            checkWidth(values.size(), item.position());
        }
        return values;
    }

    /** Like {@link #list}, with an empty value for {@code DEFAULT}. */
    List<Optional<Expr>> listWithDefaults(List<SqlExpression> items) {
        var values = new ArrayList<Optional<Expr>>(items.size());
        for (SqlExpression item : items) {
            if (item instanceof SqlExpression.Default) {
                values.add(Optional.empty());
            } else {
                list(List.of(item)).forEach(value -> values.add(Optional.of(value)));
            }
        }
        return values;
    }

    static void checkWidth(int columns, int position) {
        if (columns > SqlLimits.MAX_RESULT_COLUMNS) {
            throw new SqlException(
                            SqlState.TOO_MANY_COLUMNS,
                            "a row or select list can have at most " + SqlLimits.MAX_RESULT_COLUMNS + " entries")
                    .at(position);
        }
    }

    static boolean isStar(SqlExpression item) {
        return item instanceof SqlExpression.Star
                || (item instanceof SqlExpression.Indirection indirection
                        && indirection.steps().getLast() instanceof SqlExpression.Step.AllFields);
    }

    /** Returns the values that an item {@link #isStar with a star} stands for. */
    List<BoundQuery.Output> expand(SqlExpression item) {
        if (item instanceof SqlExpression.Star star) {
            return new ColumnResolver(level)
                    .expand(star).stream()
                            .map(column -> new BoundQuery.Output(column.name(), column.value()))
                            .toList();
        }
        try {
            return new IndirectionBinder(level).expand((SqlExpression.Indirection) item);
        } catch (SqlException e) {
            throw e.at(item.position());
        }
    }
}
