package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A window in {@code OVER} or {@code WINDOW}.
 *
 * @param base the named window that this one refers to or extends
 * @param reference true for {@code OVER w}, which unlike {@code OVER (w)} may refer to a window with a frame
 * @param frame null if no frame is written
 */
public record WindowSpecification(
        @Nullable String base,
        boolean reference,
        List<SqlExpression> partitionBy,
        List<SortItem> orderBy,
        @Nullable Frame frame,
        int position) {
    /** A frame whose bounds are in a valid order. Without {@code between}, only its start is written. */
    public record Frame(Unit unit, boolean between, Bound start, Bound end, Exclusion exclusion) {}

    /** One end of a frame. Only {@code PRECEDING} and {@code FOLLOWING} have an offset. */
    public record Bound(BoundKind kind, @Nullable SqlExpression offset) {}

    public enum Unit {
        ROWS,
        RANGE,
        GROUPS
    }

    public enum BoundKind {
        UNBOUNDED_PRECEDING,
        PRECEDING,
        CURRENT_ROW,
        FOLLOWING,
        UNBOUNDED_FOLLOWING
    }

    public enum Exclusion {
        NO_OTHERS,
        CURRENT_ROW,
        GROUP,
        TIES
    }
}
