package io.headgate.sql.function.number;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.function.Function;

/** The aggregates that measure how far values spread. */
enum Dispersion {
    POPULATION_VARIANCE("var_pop"),
    SAMPLE_VARIANCE("var_samp", "variance"),
    POPULATION_DEVIATION("stddev_pop"),
    SAMPLE_DEVIATION("stddev_samp", "stddev");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> names;

    Dispersion(String... names) {
        this.names = List.of(names);
    }

    /** Implements the aggregates of all measures for a type. */
    static void register(FunctionTableBuilder table, DataType type, Function<Dispersion, Accumulator> factory) {
        for (Dispersion measure : values()) {
            for (String name : measure.names) {
                table.function(name, type).aggregate(_ -> factory.apply(measure));
            }
        }
    }

    /** Returns the divisor of the sum of squared deviations. The result is null unless it is positive. */
    long degreesOfFreedom(long count) {
        return this == SAMPLE_VARIANCE || this == SAMPLE_DEVIATION ? count - 1 : count;
    }

    boolean isSquareRoot() {
        return this == POPULATION_DEVIATION || this == SAMPLE_DEVIATION;
    }
}
