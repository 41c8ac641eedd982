package io.headgate.coordination;

/** The result of a search: coordination is needed, is not needed, or no witness was found within the bounds. */
public sealed interface CoordinationVerdict<O, A> {
    /** How many histories were looked at; those that differ in names only count as one. */
    long histories();

    /** It cannot be done without coordination. */
    record Needed<O, A>(CoordinationWitness<O, A> witness, long histories) implements CoordinationVerdict<O, A> {}

    /** Nothing was found that needs coordination, as far as was looked. Longer histories may have it. */
    record NotFound<O, A>(SearchBounds upTo, long histories) implements CoordinationVerdict<O, A> {}

    /**
     * It needs none, however long a history is. No history was looked at.
     *
     * @param reason why, for people
     */
    record Free<O, A>(String reason) implements CoordinationVerdict<O, A> {
        @Override
        public long histories() {
            return 0;
        }
    }
}
