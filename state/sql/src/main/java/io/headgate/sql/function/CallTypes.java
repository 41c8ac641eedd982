package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import java.util.List;

/**
 * The types at one call site, with polymorphism resolved.
 *
 * <p>A variadic parameter of a specific type always gets one array. {@code VARIADIC "any"} gets the arguments one by
 * one, unless the call passed an array with the keyword {@code VARIADIC}.
 *
 * @param result for a function that returns {@code record}, with the fields of its outputs or column definition list
 * @param isVariadicArray whether the last argument is an array that was passed to {@code VARIADIC "any"}
 * @param isCollatedC whether the function depends on the collation of its arguments, and that is C
 */
public record CallTypes(List<DataType> arguments, DataType result, boolean isVariadicArray, boolean isCollatedC) {
    public CallTypes {
        arguments = List.copyOf(arguments);
    }

    public CallTypes(List<DataType> arguments, DataType result, boolean isVariadicArray) {
        this(arguments, result, isVariadicArray, /* isCollatedC= */ false);
    }
}
