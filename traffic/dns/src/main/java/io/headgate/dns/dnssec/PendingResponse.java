package io.headgate.dns.dnssec;

import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.MessageReader;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.RecordSet;
import java.util.ArrayList;
import java.util.List;

/**
 * A response that has room for signatures that have not been made yet. Their size is known in advance, so everything
 * else about it is final, and another thread can complete it. Confined to one thread at a time.
 */
public final class PendingResponse {
    /**
     * The room for the signatures of one RRset.
     *
     * @param records the offset of the RRset in the message
     * @param offset the offset of the room, directly after the RRset
     */
    public record Gap(int records, int offset, SignatureSlot slot) {}

    private final byte[] message;
    private final SignedZone zone;
    private final List<Gap> gaps;
    private final boolean isUrgent;
    private int signed;

    /** Takes over {@code message}. */
    public PendingResponse(byte[] message, SignedZone zone, List<Gap> gaps, boolean isUrgent) {
        this.message = message;
        this.zone = zone;
        this.gaps = List.copyOf(gaps);
        this.isUrgent = isUrgent;
    }

    /** Returns whether the signatures are for names of the zone, rather than for names that a client has made up. */
    public boolean isUrgent() {
        return isUrgent;
    }

    /** Fills the gaps, and returns the message. Signs only what no other response has had signed meanwhile. */
    public byte[] complete(long nowEpochSecond) {
        for (Gap gap : gaps) {
            Signatures signatures = gap.slot.get(nowEpochSecond);
            if (signatures == null) {
                signatures = zone.sign(read(gap), gap.slot, nowEpochSecond);
                signed++;
            }
            signatures.write(message, gap.offset, gap.records);
        }
        return message;
    }

    /** Returns the number of RRsets that {@link #complete} has signed. */
    public int signed() {
        return signed;
    }

    private RecordSet read(Gap gap) {
        var reader = new MessageReader(message, gap.records, gap.offset);
        List<MessageRecord> records = new ArrayList<>();
        try {
            while (reader.position() < gap.offset) {
                records.addAll(reader.records(1));
            }
        } catch (MalformedMessageException e) {
            throw new IllegalStateException("a response is invalid", e);
        }
        return RecordSet.of(records);
    }
}
