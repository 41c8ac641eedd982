package io.headgate.property;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the explicit examples of a property's settings, before any random test case. A failing example is not shrunk,
 * because the author chose it. Confined to one thread.
 */
final class ExplicitExamples {
    private final Consumer<TestCase> body;
    private final Settings settings;
    private int passed;

    ExplicitExamples(Consumer<TestCase> body, Settings settings) {
        this.body = body;
        this.settings = settings;
    }

    /**
     * Runs them until one fails.
     *
     * @throws IllegalArgumentException if an example does not fit the body, or the body rejects it
     */
    Optional<Failure> run() {
        for (List<@Nullable Object> values : settings.examples()) {
            ChoiceRecorder nothingElse =
                    new ChoiceRecorder(List.of(), new ChoiceRecorder.Continuation.End(), settings.budget());
            Optional<Failure> failure = run(nothingElse, new ExampleValues(values));
            if (failure.isPresent()) {
                return failure;
            }
        }
        for (List<Choice> choices : settings.reproductions()) {
            // Mended, the body may draw more than it did when it failed: the simplest will do then.
            Optional<Failure> failure = run(
                    new ChoiceRecorder(choices, new ChoiceRecorder.Continuation.Simplest(), settings.budget()), null);
            if (failure.isPresent()) {
                return failure;
            }
        }
        return Optional.empty();
    }

    /** How many have passed so far. */
    int passed() {
        return passed;
    }

    private Optional<Failure> run(ChoiceRecorder recording, @Nullable ExampleValues given) {
        List<String> transcript = new ArrayList<>();
        TrialOutcome outcome = TrialOutcome.of(body, new TestCase(recording, transcript::add, given));
        if (outcome instanceof TrialOutcome.Interesting) {
            return Optional.of(new Failure(recording.finish(outcome), outcome, transcript, /* shrinkCalls= */ 0));
        }
        if (given != null) {
            given.checkFit(outcome);
        }
        passed++;
        return Optional.empty();
    }
}
