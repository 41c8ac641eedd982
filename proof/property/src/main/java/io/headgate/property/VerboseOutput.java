package io.headgate.property;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints the progress of a property run to standard output, according to its verbosity. Confined to one thread. */
final class VerboseOutput {
    private final Verbosity verbosity;
    private final List<String> lines = new ArrayList<>();

    VerboseOutput(Verbosity verbosity) {
        this.verbosity = verbosity;
    }

    /** Where the next test case is told to: to this, if it is asked to tell anything, and to somebody else. */
    @Nullable
    Consumer<String> transcript(@Nullable Consumer<String> other) {
        if (verbosity.compareTo(Verbosity.VERBOSE) < 0) {
            return other;
        }
        lines.clear();
        return line -> {
            lines.add(line);
            if (other != null) {
                other.accept(line);
            }
        };
    }

    /**
     * A test case has run.
     *
     * @param isNewOrSmaller whether it failed, and no smaller one of the same origin did before
     */
    void ran(Trial trial, boolean isNewOrSmaller) {
        if (verbosity == Verbosity.DEBUG || (verbosity == Verbosity.VERBOSE && isNewOrSmaller)) {
            String ended = switch (trial.outcome()) {
                case TrialOutcome.Valid _ -> "passed";
                case TrialOutcome.Invalid(String why) -> "rejected: " + why;
                case TrialOutcome.Overrun _ -> "drew too much";
                case TrialOutcome.Interesting(Origin origin, var _) ->
                    (isNewOrSmaller ? "failed: " : "failed again: ") + origin;
            };
            lines.add(ended + " (" + trial.choices().size() + " choices)");
            System.out.println(String.join("\n  ", lines));
        }
    }
}
