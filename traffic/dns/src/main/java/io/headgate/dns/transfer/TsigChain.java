package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.WireBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;

/**
 * The running MAC of one exchange: the request, then each message of the response. Every MAC covers the one before it
 * (RFC 8945, sections 4.3 and 5.3.1). Confined to one thread at a time.
 */
final class TsigChain {
    /** The request and the first response cover all variables of their TSIG records. */
    private static final int MESSAGES_WITH_ALL_VARIABLES = 2;

    private final Mac mac;
    private long signedMessages;

    TsigChain(TsigKey key) {
        mac = key.newMac();
    }

    /** Returns a signed copy of the first {@code length} octets of a message. */
    byte[] sign(byte[] message, int length, TsigRecord record) {
        cover(message, length, record.originalId(), 0);
        OctetString computed = OctetString.of(finish(record));
        continueFrom(computed);
        return record.withMac(computed).addTo(message, length);
    }

    /** Compares the MAC of a message in constant time. The caller has checked that its length is allowed. */
    boolean verify(byte[] message, DnsMessage parsed, TsigRecord record) {
        cover(message, parsed.additionals().getLast().offset(), record.originalId(), 1);
        byte[] expected = Arrays.copyOf(finish(record), record.mac().length());
        continueFrom(record.mac());
        return MessageDigest.isEqual(expected, record.mac().toByteArray());
    }

    /** Adds a message without a TSIG record to what the next MAC covers. */
    void coverUnsigned(byte[] message, int length) {
        mac.update(message, 0, length);
    }

    private void cover(byte[] message, int length, int id, int omittedRecords) {
        var header = new WireBuffer(QueryParser.HEADER_OCTETS);
        header.bytes(message, 0, QueryParser.HEADER_OCTETS);
        header.setU16(0, id);
        header.setU16(TsigRecord.ADDITIONAL_COUNT_AT, header.u16At(TsigRecord.ADDITIONAL_COUNT_AT) - omittedRecords);
        mac.update(header.array(), 0, QueryParser.HEADER_OCTETS);
        mac.update(message, QueryParser.HEADER_OCTETS, length - QueryParser.HEADER_OCTETS);
    }

    private byte[] finish(TsigRecord record) {
        return mac.doFinal(record.variables(signedMessages++ >= MESSAGES_WITH_ALL_VARIABLES));
    }

    private void continueFrom(OctetString previous) {
        mac.update((byte) (previous.length() >>> 8));
        mac.update((byte) previous.length());
        mac.update(previous.toByteArray());
    }
}
