package io.headgate.coordination;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A {@link SequentialObject} defined by an initial state and functions.
 *
 * @param values that can take one another's places, the first letters of the alphabet; 0 for none
 */
record FunctionalObject<S>(
        String name,
        List<ObjectCall> operations,
        S start,
        BiFunction<S, ObjectCall, S> effect,
        BiPredicate<S, ObjectCall> rightness,
        int values)
        implements SequentialObject<S, ObjectCall> {
    FunctionalObject(
            String name,
            List<ObjectCall> operations,
            S start,
            BiFunction<S, ObjectCall, S> effect,
            BiPredicate<S, ObjectCall> rightness) {
        this(name, operations, start, effect, rightness, 0);
    }

    @Override
    public S next(S state, ObjectCall operation) {
        return effect.apply(state, operation);
    }

    @Override
    public boolean answers(S state, ObjectCall operation) {
        return rightness.test(state, operation);
    }

    @Override
    public List<UnaryOperator<ObjectCall>> renamings() {
        return IntStream.range(1, values)
                .<UnaryOperator<ObjectCall>>mapToObj(
                        i -> call -> call.exchanging(StandardObjects.value(i - 1), StandardObjects.value(i)))
                .toList();
    }
}
