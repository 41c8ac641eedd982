package io.headgate.systables;

/**
 * A SQL client's request to cancel a statement, forwarded from the node that received it to the node that runs the
 * statement.
 *
 * @param process names that node and, there, the client's connection
 * @param secret which only that client was told
 */
public record StatementCancellation(int process, int secret) {
    /** Omits the secret, so that it cannot appear in a log. */
    @Override
    public String toString() {
        return "Cancellation[process=" + process + "]";
    }
}
