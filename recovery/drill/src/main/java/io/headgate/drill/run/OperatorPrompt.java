package io.headgate.drill.run;

/** Shows the question of a {@code confirm} step to an operator. */
@FunctionalInterface
public interface OperatorPrompt {
    /** Returns immediately. The answer reaches the run through {@link DrillStore#say}. */
    void ask(long run, String step, String question);
}
