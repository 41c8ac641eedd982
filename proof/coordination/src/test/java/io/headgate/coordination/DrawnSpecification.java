package io.headgate.coordination;

import static io.headgate.property.Generators.integers;

import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A randomly generated specification. Each history maps to a set of outcomes, which are numbers below 3, and a
 * generated chain defines which outcome is compatible with which.
 */
final class DrawnSpecification implements Specification<String, Integer> {
    private final TestCase tc;
    private final ReferenceSearch<String, Integer> names;
    private final Map<String, Set<Integer>> outcomes = new HashMap<>();
    private final int chain;

    DrawnSpecification(TestCase tc, SearchBounds bounds) {
        this.tc = tc;
        names = new ReferenceSearch<>(this, bounds);
        chain = tc.draw(integers(0, 2), "chain");
    }

    @Override
    public String name() {
        return "drawn";
    }

    @Override
    public List<String> operations() {
        return List.of("a", "b");
    }

    @Override
    public Set<Integer> outcomes(CausalHistory<String> history) {
        return outcomes.computeIfAbsent(names.name(history), _ -> {
            // Rarely none: then nothing could happen at all.
            int bits = tc.draw(integers(0, 15), "outcomes");
            var some = new ArrayList<Integer>();
            for (int i = 0; i < 3; i++) {
                if (bits > 7 || (bits >> i & 1) != 0) {
                    some.add(i);
                }
            }
            return Set.copyOf(some);
        });
    }

    @Override
    public boolean keeps(Integer earlier, Integer later) {
        return earlier.equals(later) || (earlier <= later && later <= chain);
    }
}
