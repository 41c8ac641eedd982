package io.headgate.failover;

/**
 * The result of one check of a data store after a run.
 *
 * @param store the data store's name
 * @param id stable, such as {@code one-writer}
 * @param detail what was observed; unless the check passed, also what to do
 */
public record DataStoreCheck(String store, String id, Result result, String detail) {
    /** Missing or unreadable evidence is {@link #UNKNOWN}, never {@link #PASSED}. */
    public enum Result {
        PASSED,
        FAILED,
        UNKNOWN
    }
}
