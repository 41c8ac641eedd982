package io.headgate.sql.differential;

import io.headgate.property.Generators;
import io.headgate.property.TestCase;
import java.util.List;
import java.util.function.Supplier;

/** The source of a generator's choices. The choice 0 always gives the simplest statement, so failures shrink. */
interface Dice {
    /** Returns a number from 0 up to, but excluding, a bound. */
    int below(int bound);

    static Dice of(TestCase tc) {
        return bound -> tc.draw(Generators.integers(0, bound - 1));
    }

    default boolean oneIn(int count) {
        return below(count) == count - 1;
    }

    default <T> T pick(List<T> options) {
        return options.get(below(options.size()));
    }

    default String pick(String... options) {
        return options[below(options.length)];
    }

    /** Returns a text once in so many times, and otherwise the empty string. */
    default String sometimes(int oneIn, Supplier<String> text) {
        return oneIn(oneIn) ? text.get() : "";
    }
}
