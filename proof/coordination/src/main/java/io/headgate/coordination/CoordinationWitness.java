package io.headgate.coordination;

/**
 * A proof that coordination is needed: a correct outcome, and a continuation of its history that contradicts it.
 *
 * @param history all that has happened in the end; each answer was right by what its process knew
 * @param told events after which the outcome was right
 * @param outcome what was said then, and is not so any more
 */
public record CoordinationWitness<O, A>(CausalHistory<O> history, long told, A outcome) {
    public int size() {
        return history.size();
    }

    /** What has contradicted the outcome. */
    public long since() {
        return history.all() & ~told;
    }
}
