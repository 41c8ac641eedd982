package io.headgate.sql.bind.typing;

import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A function or operator as a candidate for one call.
 *
 * @param parameters the declared type for each argument as written, so with a variadic parameter repeated, and without
 *     those that take their default
 * @param positions the index among the function's parameters for each argument as written
 * @param isExpanded whether the last arguments are the elements of a variadic parameter
 */
public record Overload(
        FunctionSignature function, List<DataType> parameters, List<Integer> positions, boolean isExpanded) {
    /**
     * Fits a function to the number and the names of a call's arguments.
     *
     * @param names of the last arguments
     * @param hasVariadicKeyword whether the call passes an array for the variadic parameter
     */
    static Optional<Overload> fit(
            FunctionSignature function, int count, List<String> names, boolean hasVariadicKeyword) {
        List<DataType> declared = function.parameters();
        DataType variadic = hasVariadicKeyword ? null : function.variadic();
        boolean isExpanded = variadic != null && count >= declared.size();
        if (isExpanded ? !names.isEmpty() : count > declared.size()) {
            return Optional.empty();
        }
        var positions = new ArrayList<Integer>();
        var parameters = new ArrayList<DataType>();
        int positional = count - names.size();
        for (int i = 0; i < count; i++) {
            int position = i < positional
                    ? Math.min(i, declared.size() - 1)
                    : function.parameterNames().indexOf(names.get(i - positional));
            if (i >= positional && (position < positional || position >= declared.size())) {
                return Optional.empty();
            }
            positions.add(position);
            parameters.add(variadic != null && position == declared.size() - 1 ? variadic : declared.get(position));
        }
        for (int required = 0; required < declared.size() - defaultCount(function); required++) {
            if (!positions.contains(required)) {
                return Optional.empty();
            }
        }
        return Optional.of(new Overload(function, parameters, positions, isExpanded));
    }

    /** No default of a built-in function contains a comma. */
    private static int defaultCount(FunctionSignature function) {
        return function.defaults().isEmpty() ? 0 : function.defaults().split(",", -1).length;
    }
}
