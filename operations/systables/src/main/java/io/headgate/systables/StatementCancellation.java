package io.headgate.systables;

/**
 * A client wants its statement to end, and has said so to another node than the one that runs it.
 *
 * @param process names that node and, there, the client's connection
 * @param secret which only that client was told
 */
public record StatementCancellation(int process, int secret) {
    /** Nobody reads a secret in a log. */
    @Override
    public String toString() {
        return "Cancellation[process=" + process + "]";
    }
}
