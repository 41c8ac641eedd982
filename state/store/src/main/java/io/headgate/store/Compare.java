package io.headgate.store;

/**
 * A condition of an {@link Operation.Txn}, which must hold for every key in its range. For an absent key all numbers
 * are 0 and every condition on the value fails. An empty range is compared as one absent key.
 */
public record Compare(KeyRange range, Relation relation, Subject subject) {

    /** How the key's side stands to the condition's. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /** What is compared with what. */
    public sealed interface Subject {
        record Version(long version) implements Subject {}

        record CreateRevision(long revision) implements Subject {}

        record ModRevision(long revision) implements Subject {}

        record Value(Bytes value) implements Subject {}

        record Lease(long lease) implements Subject {}
    }
}
