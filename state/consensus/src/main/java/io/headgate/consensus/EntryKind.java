package io.headgate.consensus;

/**
 * The type of a log entry. The order of the constants is part of the disk and wire formats: append new kinds at the
 * end.
 */
public enum EntryKind {
    /** The users' commands, opaque here. */
    COMMANDS,
    /** Nothing: fills a slot. */
    NOOP,
    /** A {@link MembershipEntry}, whose membership holds from this slot on. */
    MEMBERSHIP
}
