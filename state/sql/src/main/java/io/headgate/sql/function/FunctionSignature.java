package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a function, as in {@code pg_proc}.
 *
 * @param isStrict whether a null argument makes the result null, or the set empty, without a call
 * @param variadic the element type of the last parameter if that is variadic, otherwise null
 * @param directCount the parameters of an ordered-set aggregate that come before {@code WITHIN GROUP}
 * @param parameterNames empty if the parameters have no names
 * @param defaults a comma-separated list of SQL expressions for the last parameters; empty for none
 * @param outputs the {@code OUT} parameters, which name the columns of the function in {@code FROM}
 */
public record FunctionSignature(
        int oid,
        String name,
        List<DataType> parameters,
        DataType result,
        Kind kind,
        Volatility volatility,
        boolean isStrict,
        boolean returnsSet,
        @Nullable DataType variadic,
        int directCount,
        List<String> parameterNames,
        String defaults,
        List<DataType.Field> outputs) {
    /** The ways in which a function is called. */
    public enum Kind {
        PLAIN,
        AGGREGATE,
        ORDERED_SET,
        HYPOTHETICAL_SET,
        WINDOW
    }

    /** PostgreSQL's volatility categories, from the most predictable. */
    public enum Volatility {
        IMMUTABLE,
        STABLE,
        VOLATILE
    }

    @Override
    public String toString() {
        return parameters.stream().map(DataType::toString).collect(Collectors.joining(", ", name + "(", ")"));
    }
}
