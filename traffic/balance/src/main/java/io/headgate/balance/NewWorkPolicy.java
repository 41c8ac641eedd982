package io.headgate.balance;

/** When an endpoint takes work that belongs to no session there. */
public enum NewWorkPolicy {
    /** As long as it is available. */
    ALWAYS,
    /** When too few of those that take it always are available. */
    IN_NEED,
    /** It is draining. */
    NEVER
}
