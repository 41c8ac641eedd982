package io.headgate.replica.protocol;

/**
 * The part of a {@link PeerMessage.Reachability} with which members detect that one of them was restored from an old
 * snapshot. A disk's generation is a counter that advances as its member votes.
 *
 * @param ofSender the durable generation of the sender's disk
 * @param ofRecipient the highest generation that the recipient has ever reported to the sender
 * @param isOneOfTwoVoters whether the recipient is one of exactly two voters, as far as the sender knows
 * @param wantsReply whether the sender ignores the recipient's consensus messages until it has a report from it
 */
public record GenerationReport(long ofSender, long ofRecipient, boolean isOneOfTwoVoters, boolean wantsReply) {
    /** The highest generation. The bits above it are for the encoding. */
    public static final long MAX_GENERATION = (1L << 56) - 1;

    /** The report of a release without generations. */
    public static final GenerationReport NONE = new GenerationReport(0, 0, false, false);

    public GenerationReport {
        if (Math.min(ofSender, ofRecipient) < 0 || Math.max(ofSender, ofRecipient) > MAX_GENERATION) {
            throw new IllegalArgumentException(
                    "generations: " + ofSender + " and " + ofRecipient + " (expected: 0.." + MAX_GENERATION + ")");
        }
    }
}
