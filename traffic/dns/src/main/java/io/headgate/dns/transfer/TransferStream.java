package io.headgate.dns.transfer;

import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one full zone transfer (RFC 5936), produced on demand from one immutable version. It holds one
 * message and one name's records. Confined to one thread at a time, which must not be an event loop: it may sign.
 */
public final class TransferStream {
    /** Small enough to sign in milliseconds. A larger record gets a message of its own. */
    private static final int MESSAGE_OCTETS = 16 << 10;

    private final ZoneVersion version;
    private final ResponseWriter writer;
    private final ZoneWalk walk;

    /** The RRset of the next record, and that record's index; null at the end. */
    private @Nullable RecordSet set;

    private int index;

    TransferStream(ZoneVersion version, ResponseWriter writer, long nowSeconds) {
        this.version = version;
        this.writer = writer;
        walk = new ZoneWalk(version, nowSeconds);
        set = walk.next();
    }

    public long serial() {
        return version.serial();
    }

    public boolean hasNext() {
        return set != null;
    }

    /** Returns the next message, without its length. */
    public byte[] next(long nowSeconds) {
        writer.begin(ResponseWriter.AUTHORITATIVE);
        int emptyOctets = writer.octets();
        for (int octets = emptyOctets; set != null; ) {
            OctetString data = set.data().get(index);
            int recordOctets = set.owner().length() + 10 + data.length();
            if (octets + recordOctets > MESSAGE_OCTETS && octets > emptyOctets) {
                break;
            }
            octets += recordOctets;
            writer.add(set, data, version.content().apex());
            if (++index == set.data().size()) {
                set = walk.next();
                index = 0;
            }
        }
        return writer.end(nowSeconds);
    }
}
