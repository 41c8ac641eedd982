package io.headgate.consensus;

/**
 * The payload of an {@link EntryKind#MEMBERSHIP} entry: the membership from its slot onward, and an opaque note for the
 * application. Both take effect atomically. Encoded as the membership, followed by the note up to the end.
 *
 * @param note opaque here; {@link Payload#EMPTY} if there is nothing to know
 */
public record MembershipEntry(Membership membership, Payload note) {
    /** As an entry carries it. */
    public Payload toPayload() {
        return MembershipCodec.encode(this);
    }

    /**
     * What {@link #toPayload} made.
     *
     * @throws IllegalArgumentException at anything else
     */
    public static MembershipEntry of(Payload payload) {
        return MembershipCodec.decodeEntry(payload);
    }
}
