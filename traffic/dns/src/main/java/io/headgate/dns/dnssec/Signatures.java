package io.headgate.dns.dnssec;

import io.headgate.dns.zone.AnswerTemplateWriter;
import java.util.Arrays;

/**
 * The RRSIG records of one RRset, rendered for a response. Immutable.
 *
 * <p>They are valid for 14 days. They are replaced ahead of queries after three days, and are not served after seven,
 * so that they outlast a week in a resolver's cache. Their age is checked for each response, because a clock may jump.
 */
public final class Signatures {
    private static final long DAY_SECONDS = 86_400;

    static final long VALIDITY_SECONDS = 14 * DAY_SECONDS;
    private static final long SERVED_SECONDS = 7 * DAY_SECONDS;
    private static final long REFRESH_SECONDS = 3 * DAY_SECONDS;

    /** A clock that has been set back by more than this has signed for the future. */
    private static final long EARLY_SECONDS = RecordSigner.BACKDATING_SECONDS / 6;

    private final byte[] records;
    private final byte[] variant;
    private final long signedEpochSecond;

    /** @param variant the octets that distinguish the RRset from others in its {@link SignatureSlot} */
    Signatures(byte[] records, byte[] variant, long signedEpochSecond) {
        this.records = records;
        this.variant = variant;
        this.signedEpochSecond = signedEpochSecond;
    }

    boolean isFor(byte[] octets, int from, int to) {
        return Arrays.equals(variant, 0, variant.length, octets, from, to);
    }

    boolean isForSameVariant(Signatures other) {
        return Arrays.equals(variant, other.variant);
    }

    boolean mayBeServed(long nowEpochSecond) {
        long age = nowEpochSecond - signedEpochSecond;
        return age >= -EARLY_SECONDS && age < SERVED_SECONDS;
    }

    boolean needsRefresh(long nowEpochSecond) {
        return nowEpochSecond - signedEpochSecond >= REFRESH_SECONDS;
    }

    /** Writes the records at {@code out[at]}, with the owner of the record at {@code out[like]}, which is a pointer. */
    public void write(byte[] out, int at, int like) {
        System.arraycopy(records, 0, out, at, records.length);
        for (int record = 0; record < records.length; ) {
            out[at + record] = out[like];
            out[at + record + 1] = out[like + 1];
            record = AnswerTemplateWriter.afterRecord(records, record);
        }
    }
}
