package io.headgate.drill.run;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The result of a {@link StepTask}: done, failed, or too late to roll back. */
public sealed interface StepOutcome {
    /** The fact that marks a failure after which a disaster continues. */
    String IGNORED = "ignored";

    /** For people, one line. */
    String words();

    /**
     * It is done.
     *
     * @param facts what later orders of the run have to know, by name, such as how far a data store had come; few and
     *     short
     */
    record Done(String words, Map<String, String> facts) implements StepOutcome {
        public Done {
            facts = Collections.unmodifiableMap(new TreeMap<>(facts));
        }

        /** Done, and nothing to remember. */
        public Done(String words) {
            this(words, Map.of());
        }
    }

    /** It is not done, or not wholly. Doing it again, or putting it back, is safe. */
    record Failed(String words) implements StepOutcome {}

    /** It cannot be put back: the new primary has taken writes, and takes them still. */
    record TooLate(String words) implements StepOutcome {}
}
