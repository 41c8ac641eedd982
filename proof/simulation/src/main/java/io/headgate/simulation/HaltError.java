package io.headgate.simulation;

/**
 * Unwinds the stack of a simulated node that exits its own process. It is an error so that the node does not catch it.
 */
final class HaltError extends Error {
    private static final long serialVersionUID = 1;

    HaltError(String reason) {
        super(reason, null, false, false);
    }
}
