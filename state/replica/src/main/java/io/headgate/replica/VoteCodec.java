package io.headgate.replica;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.HardState;
import io.headgate.replica.protocol.MalformedDataException;
import java.nio.ByteBuffer;

/** Encodes and decodes Paxos ballots and hard state for the durable log. */
final class VoteCodec {
    /** Rounds that fit beside a member's id: with a thousand elections a second, 4,000 years of them. */
    static final long MAX_ROUND = (1L << 47) - 1;

    private static final int MEMBER_BITS = 16;
    private static final byte FORMAT = 1;
    private static final int HARD_STATE_BYTES = 2 + 6 * Long.BYTES;

    private VoteCodec() {}

    /** Packs a ballot into a long, preserving the order of ballots. */
    static long encode(Ballot ballot) {
        if (ballot.round() > MAX_ROUND || ballot.member() > MemberIdentity.MAX_MEMBER_ID) {
            throw new IllegalArgumentException("ballot: " + ballot + " (expected: a round up to " + MAX_ROUND
                    + " and a member up to " + MemberIdentity.MAX_MEMBER_ID + ")");
        }
        return ballot.round() << MEMBER_BITS | ballot.member();
    }

    static Ballot decodeBallot(long number) {
        return new Ballot(number >>> MEMBER_BITS, number & MemberIdentity.MAX_MEMBER_ID);
    }

    /** Format 1: format 1 byte · promised 16 · log's ballot 16 · opening 8 · chosen through 8 · amnesia 1. */
    static ByteBuffer encode(HardState state) {
        return ByteBuffer.allocate(HARD_STATE_BYTES)
                .put(FORMAT)
                .putLong(state.promised().round())
                .putLong(state.promised().member())
                .putLong(state.logBallot().round())
                .putLong(state.logBallot().member())
                .putLong(state.opening())
                .putLong(state.chosenThrough())
                .put((byte) (state.hasAmnesia() ? 1 : 0))
                .flip();
    }

    static HardState decodeHardState(ByteBuffer from) {
        if (from.remaining() != HARD_STATE_BYTES || from.get() != FORMAT) {
            throw new MalformedDataException("hard state of the consensus: " + from.remaining()
                    + " bytes left (expected: format " + FORMAT + " of " + HARD_STATE_BYTES + " bytes)");
        }
        return new HardState(
                new Ballot(from.getLong(), from.getLong()),
                new Ballot(from.getLong(), from.getLong()),
                from.getLong(),
                from.getLong(),
                from.get() != 0);
    }
}
