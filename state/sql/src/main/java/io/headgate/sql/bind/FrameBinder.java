package io.headgate.sql.bind;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.logical.WindowFrame;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.WindowSpecification;
import io.headgate.sql.type.Types;
import java.util.List;

/** Binds the frame of a window. */
final class FrameBinder {
    static final WindowFrame DEFAULT = new WindowFrame(
            WindowFrame.Mode.RANGE,
            new WindowFrame.Unbounded(),
            new WindowFrame.CurrentRow(),
            WindowFrame.Exclusion.NO_OTHERS);

    private final QueryLevel level;
    private final List<SortKey> order;

    FrameBinder(QueryLevel level, List<SortKey> order) {
        this.level = level;
        this.order = order;
    }

    WindowFrame bind(WindowSpecification.Frame frame) {
        WindowFrame.Mode mode = WindowFrame.Mode.valueOf(frame.unit().name());
        if (mode == WindowFrame.Mode.GROUPS && order.isEmpty()) {
            throw new SqlException(SqlState.WINDOWING_ERROR, "GROUPS mode requires an ORDER BY clause");
        }
        return new WindowFrame(
                mode,
                edge(frame.start(), mode),
                edge(frame.end(), mode),
                WindowFrame.Exclusion.valueOf(frame.exclusion().name()));
    }

    private WindowFrame.Edge edge(WindowSpecification.Bound bound, WindowFrame.Mode mode) {
        SqlExpression offset = bound.offset();
        if (offset == null) {
            return bound.kind() == WindowSpecification.BoundKind.CURRENT_ROW
                    ? new WindowFrame.CurrentRow()
                    : new WindowFrame.Unbounded();
        }
        boolean isPreceding = bound.kind() == WindowSpecification.BoundKind.PRECEDING;
        if (mode != WindowFrame.Mode.RANGE) {
            return new WindowFrame.Offset(
                    level.rowIndependent(offset, Clause.WINDOW_FRAME, Types.INT8), isPreceding, null);
        }
        if (order.size() != 1) {
            throw new SqlException(
                    SqlState.WINDOWING_ERROR,
                    "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column");
        }
        Expr value = level.bind(offset, Clause.WINDOW_FRAME);
        Expr.Call inRange =
                level.statement().functions().inRange(order.getFirst().value().type(), value.type());
        Expr converted =
                level.casts().implicit(value, inRange.types().arguments().get(2));
        level.note(offset, converted);
        return new WindowFrame.Offset(
                level.requireRowIndependent(converted, Clause.WINDOW_FRAME), isPreceding, inRange);
    }
}
