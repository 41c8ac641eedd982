package io.headgate.proxy.memory;

/** Work that a node has given up for lack of memory. */
public enum ShedAction {
    CLOSED_IDLE,
    REJECTED_REQUEST,
    CLOSED_BUSY,
    REFUSED_CONNECTION
}
