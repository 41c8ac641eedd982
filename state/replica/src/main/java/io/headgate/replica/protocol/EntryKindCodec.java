package io.headgate.replica.protocol;

import io.headgate.consensus.EntryKind;

/** Maps log entry kinds to their numeric codes in the disk and wire formats. */
public final class EntryKindCodec {
    private static final byte COMMANDS = 0;
    private static final byte NOOP = 1;
    private static final byte MEMBERSHIP = 2;

    private EntryKindCodec() {}

    public static byte encode(EntryKind kind) {
        return switch (kind) {
            case COMMANDS -> COMMANDS;
            case NOOP -> NOOP;
            case MEMBERSHIP -> MEMBERSHIP;
        };
    }

    public static EntryKind decode(byte number) {
        return switch (number) {
            case COMMANDS -> EntryKind.COMMANDS;
            case NOOP -> EntryKind.NOOP;
            case MEMBERSHIP -> EntryKind.MEMBERSHIP;
            default -> throw new MalformedDataException("unknown entry type " + number + " (expected: 0..2)");
        };
    }
}
