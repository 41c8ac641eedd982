package io.headgate.property;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Generates ints in a range. Shrinks towards zero, or towards {@link #shrinkTowards}. */
public final class IntegerGenerator extends Generator<Integer> {
    private final IntegerRange range;
    private final IntegerChoice.Bounds bounds;

    IntegerGenerator(int min, int max) {
        this(new IntegerRange(min, max, 0));
    }

    private IntegerGenerator(IntegerRange range) {
        this.range = range;
        bounds = range.bounds();
    }

    /** This generator with another lower bound, inclusive. */
    public IntegerGenerator min(int min) {
        return new IntegerGenerator(range.withMin(min));
    }

    /** This generator with another upper bound, inclusive. */
    public IntegerGenerator max(int max) {
        return new IntegerGenerator(range.withMax(max));
    }

    /**
     * This generator with another simplest value, which must be within the bounds. Where they are narrowed later, the
     * value nearest to it is simplest.
     */
    public IntegerGenerator shrinkTowards(int simplest) {
        return new IntegerGenerator(range.shrinkTowards(simplest));
    }

    @Override
    Integer generate(TestCase testCase) {
        return (int) testCase.recording().choose(bounds).value();
    }

    @Override
    @Nullable
    List<Integer> fewValues() {
        return range.fewValues(Math::toIntExact);
    }
}
