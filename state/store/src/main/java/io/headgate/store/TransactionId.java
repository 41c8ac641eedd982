package io.headgate.store;

/**
 * A random id, chosen by the client, that makes a commit idempotent. Repeating a committed id returns the same outcome
 * for {@link Limits#OUTCOME_LIFE} and {@link Limits#MAX_OUTCOMES} commits; after that the commit is aborted as too old.
 * An aborted commit is aborted again. A rejected commit is evaluated again, so a client that has sent it before does
 * not know its outcome.
 */
public record TransactionId(long high, long low) {
    @Override
    public String toString() {
        return String.format("%016x%016x", high, low);
    }
}
