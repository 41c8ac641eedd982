package io.headgate.coordination;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;

import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;

/** An object with three states and three operations whose effect in each state is randomly generated. */
record DrawnObject(List<Integer> next, List<Boolean> rightness) implements SequentialObject<Integer, Integer> {
    private static final int COUNT = 3;

    static DrawnObject of(TestCase tc) {
        var next = new ArrayList<Integer>();
        var rightness = new ArrayList<Boolean>();
        for (int i = 0; i < COUNT * COUNT; i++) {
            // Often none: reads are what a search may leave out of what others know.
            int step = tc.draw(integers(0, COUNT), "next");
            next.add(step == COUNT ? i / COUNT : (i / COUNT + step) % COUNT);
            rightness.add(tc.draw(booleans(), "right"));
        }
        return new DrawnObject(next, rightness);
    }

    @Override
    public String name() {
        return "drawn object";
    }

    @Override
    public List<Integer> operations() {
        return List.of(0, 1, 2);
    }

    @Override
    public Integer start() {
        return 0;
    }

    @Override
    public Integer next(Integer state, Integer operation) {
        return next.get(state * COUNT + operation);
    }

    @Override
    public boolean answers(Integer state, Integer operation) {
        return rightness.get(state * COUNT + operation);
    }
}
