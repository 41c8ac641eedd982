package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.OutgoingQuery;
import java.util.OptionalLong;

/** The two requests that a primary sends to a secondary, without their TSIG records. */
public final class SecondaryRequests {
    /** The first octet of the flags: the opcode NOTIFY, and AA. */
    private static final byte NOTIFY = 4 << 3 | 0x04;

    private SecondaryRequests() {}

    /** Returns a NOTIFY message (RFC 1996) without the optional SOA record, so that the secondary always checks. */
    public static byte[] notification(DnsName zone, int id) {
        byte[] message = soaQuery(zone, id);
        message[2] = NOTIFY;
        return message;
    }

    public static byte[] soaQuery(DnsName zone, int id) {
        return OutgoingQuery.of(zone, DnsRecordType.SOA.code()).withoutEdns().toWire(id);
    }

    /** Returns the serial in the response to a {@link #soaQuery}; empty unless the server is authoritative. */
    public static OptionalLong serial(DnsMessage response, DnsName zone) {
        return response.rcode() == 0 && response.isAuthoritative()
                ? TransferResponder.serial(response.answers(), zone)
                : OptionalLong.empty();
    }
}
