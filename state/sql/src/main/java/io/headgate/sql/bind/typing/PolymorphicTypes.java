package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The types that the polymorphic parameters of a function stand for at one call site.
 *
 * <p>The {@code anyelement} family needs identical types, and the {@code anycompatible} family a common type. Headgate
 * has no values of range types, so a range parameter accepts only {@code unknown}.
 */
final class PolymorphicTypes {
    private final List<DataType> parameters;

    /** {@code unknown} until an argument determines it. */
    private DataType element = Types.UNKNOWN;

    private @Nullable DataType array;
    private DataType compatible = Types.TEXT;

    private PolymorphicTypes(List<DataType> parameters) {
        this.parameters = parameters;
    }

    /** Returns empty if the arguments do not fit the polymorphic parameters, or each other. */
    static Optional<PolymorphicTypes> match(List<DataType> parameters, List<DataType> arguments, CastRules rules) {
        var types = new PolymorphicTypes(parameters);
        var compatibles = new ArrayList<DataType>();
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i) != Types.UNKNOWN && !types.add(parameters.get(i), arguments.get(i), compatibles)) {
                return Optional.empty();
            }
        }
        if (!compatibles.isEmpty()) {
            Optional<DataType> common = rules.reachableCommonType(compatibles);
            if (common.isEmpty()) {
                return Optional.empty();
            }
            types.compatible = common.get();
        }
        return types.meetsRestrictions() ? Optional.of(types) : Optional.empty();
    }

    /** Includes {@code "any"}, which takes every argument as it is. */
    static boolean isPolymorphic(DataType type) {
        return type.category() == 'P' && type.name().startsWith("any");
    }

    /** Returns the actual type for the declared type of a parameter or result. */
    DataType resolve(DataType declared) {
        if (!isPolymorphic(declared) || declared == Types.ANY) {
            return declared;
        }
        if (declared == Types.ANYCOMPATIBLE || declared == Types.ANYCOMPATIBLENONARRAY) {
            return compatible;
        }
        if (declared == Types.ANYCOMPATIBLEARRAY) {
            return compatible.array();
        }
        if (element == Types.UNKNOWN || isRange(declared)) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "could not determine polymorphic type because input has type unknown");
        }
        if (declared == Types.ANYARRAY) {
            return array == null ? element.array() : array;
        }
        return element;
    }

    private boolean add(DataType parameter, DataType argument, List<DataType> compatibles) {
        if (!isPolymorphic(parameter) || parameter == Types.ANY) {
            return true;
        }
        boolean wantsArray = parameter == Types.ANYARRAY || parameter == Types.ANYCOMPATIBLEARRAY;
        if (isRange(parameter) || (wantsArray && !argument.isArray())) {
            return false;
        }
        DataType base = wantsArray ? argument.element() : argument;
        if (parameter.name().startsWith("anycompatible")) {
            compatibles.add(base);
            return true;
        }
        if (wantsArray) {
            if (array != null && !array.isSame(argument)) {
                return false;
            }
            array = argument;
        }
        if (element == Types.UNKNOWN) {
            element = base;
        }
        return element.isSame(base);
    }

    private boolean meetsRestrictions() {
        return !(parameters.contains(Types.ANYNONARRAY) && element.isArray())
                && !(parameters.contains(Types.ANYENUM) && !element.isEnum())
                && !(parameters.contains(Types.ANYCOMPATIBLENONARRAY) && compatible.isArray());
    }

    private static boolean isRange(DataType polymorphic) {
        return polymorphic.name().endsWith("range");
    }
}
