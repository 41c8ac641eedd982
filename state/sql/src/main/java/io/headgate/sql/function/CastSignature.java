package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a cast, as in {@code pg_cast}.
 *
 * @param function null if the cast is binary-coercible or goes through the text format
 */
public record CastSignature(
        DataType source,
        DataType target,
        Context context,
        Method method,
        @Nullable FunctionSignature function) {
    /** The places in which a cast applies. Each includes those before it. */
    public enum Context {
        IMPLICIT,
        ASSIGNMENT,
        EXPLICIT
    }

    /** The ways to convert a value. */
    public enum Method {
        FUNCTION,
        /** Binary-coercible. The Java value stays, except between {@code integer} and the object identifier types. */
        RELABEL,
        TEXT_FORMAT
    }
}
