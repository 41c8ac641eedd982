package io.headgate.coordination;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The behaviour of an object when a single process uses it, one operation at a time.
 *
 * @param <S> its state: immutable, with {@code equals}
 * @param <O> an operation with its answer
 */
public interface SequentialObject<S, O> {
    String name();

    /** Everything that may be asked, once with each answer that it may get. */
    List<O> operations();

    S start();

    /** The state after an operation, whatever that was answered. */
    S next(S state, O operation);

    /** Whether the operation may be answered so in this state. */
    boolean answers(S state, O operation);

    /** As {@link Specification#renamings()}. */
    default List<UnaryOperator<O>> renamings() {
        return List.of();
    }
}
