package io.headgate.sql.logical;

import org.jspecify.annotations.Nullable;

/** The frame of a window. */
public record WindowFrame(Mode mode, Edge start, Edge end, Exclusion exclusion) {
    /** The unit of offsets. */
    public enum Mode {
        ROWS,
        RANGE,
        GROUPS
    }

    /** The rows that {@code EXCLUDE} removes. */
    public enum Exclusion {
        NO_OTHERS,
        CURRENT_ROW,
        GROUP,
        TIES
    }

    /** The start or end of a frame. */
    public sealed interface Edge {}

    /** {@code UNBOUNDED PRECEDING} as the start, {@code UNBOUNDED FOLLOWING} as the end. */
    public record Unbounded() implements Edge {}

    /** {@code CURRENT ROW}. */
    public record CurrentRow() implements Edge {}

    /**
     * {@code PRECEDING} or {@code FOLLOWING}.
     *
     * @param offset a {@code bigint}, except in {@code RANGE} mode
     * @param inRange in {@code RANGE} mode, the overload of {@code in_range} for the sort key and the offset; its
     *     arguments are empty
     */
    public record Offset(Expr offset, boolean isPreceding, Expr.@Nullable Call inRange) implements Edge {}
}
