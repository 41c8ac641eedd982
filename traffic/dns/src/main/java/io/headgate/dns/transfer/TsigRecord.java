package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.MessageReader;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.WireBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The TSIG record at the end of a message (RFC 8945, section 4.2).
 *
 * @param signedAtSeconds seconds since 1970, in 48 bits
 * @param fudgeSeconds the clock difference that the sender allows
 */
record TsigRecord(
        DnsName keyName,
        DnsName algorithm,
        long signedAtSeconds,
        int fudgeSeconds,
        OctetString mac,
        int originalId,
        int error,
        OctetString other) {
    static final int BADSIG = 16;
    static final int BADKEY = 17;
    static final int BADTIME = 18;
    static final int BADTRUNC = 22;

    /** The value that section 10 recommends. */
    static final int FUDGE_SECONDS = 300;

    static final int ADDITIONAL_COUNT_AT = 10;
    static final OctetString EMPTY = OctetString.of();

    private static final int CLASS_ANY = 255;

    /** Returns a record for a message that is signed now, still without its MAC. */
    static TsigRecord of(TsigKey key, byte[] message, long nowSeconds) {
        int id = (message[0] & 0xFF) << 8 | (message[1] & 0xFF);
        return new TsigRecord(key.name(), key.algorithm().wireName(), nowSeconds, FUDGE_SECONDS, EMPTY, id, 0, EMPTY);
    }

    /** Returns the record of a message, or null if the message is not signed. */
    static @Nullable TsigRecord find(DnsMessage message) throws MalformedMessageException {
        List<MessageRecord> additionals = message.additionals();
        long count = Stream.of(message.answers(), message.authorities(), additionals)
                .flatMap(List::stream)
                .filter(record -> record.type() == QueryParser.TYPE_TSIG)
                .count();
        if (count == 0) {
            return null;
        }
        if (count > 1 || additionals.isEmpty() || additionals.getLast().type() != QueryParser.TYPE_TSIG) {
            throw new MalformedMessageException("the DNS message has a TSIG record that is not its last record");
        }
        return parse(additionals.getLast());
    }

    private static TsigRecord parse(MessageRecord record) throws MalformedMessageException {
        byte[] data = record.data().toByteArray();
        var reader = new MessageReader(data, 0, data.length);
        var parsed = new TsigRecord(
                record.owner(),
                reader.name(),
                (long) reader.u16() << 32 | (long) reader.u16() << 16 | reader.u16(),
                reader.u16(),
                reader.octets(reader.u16()),
                reader.u16(),
                reader.u16(),
                reader.octets(reader.u16()));
        if (reader.position() != data.length || record.recordClass() != CLASS_ANY || record.ttlSeconds() != 0) {
            throw new MalformedMessageException("the DNS message has an invalid TSIG record");
        }
        return parsed;
    }

    boolean names(TsigKey key) {
        return keyName.equals(key.name()) && algorithm.equals(key.algorithm().wireName());
    }

    boolean isTimely(long nowSeconds) {
        return Math.abs(nowSeconds - signedAtSeconds) <= fudgeSeconds;
    }

    TsigRecord withMac(OctetString newMac) {
        return new TsigRecord(keyName, algorithm, signedAtSeconds, fudgeSeconds, newMac, originalId, error, other);
    }

    TsigRecord withError(int newError, OctetString newOther) {
        return new TsigRecord(keyName, algorithm, signedAtSeconds, fudgeSeconds, mac, originalId, newError, newOther);
    }

    /** Returns the fields that the MAC covers (section 4.3.3); later messages of a transfer cover only the timers. */
    byte[] variables(boolean timersOnly) {
        var out = new WireBuffer(96);
        if (!timersOnly) {
            OctetString.of(keyName.toLowerCaseWire()).appendTo(out);
            out.u16(CLASS_ANY);
            out.u32(0);
            OctetString.of(algorithm.toLowerCaseWire()).appendTo(out);
        }
        appendTime(out, signedAtSeconds);
        out.u16(fudgeSeconds);
        if (!timersOnly) {
            out.u16(error);
            appendWithLength(out, other);
        }
        return out.toByteArray();
    }

    /** Returns a copy of the first {@code length} octets of a message, with this record added. */
    byte[] addTo(byte[] message, int length) {
        var out = new WireBuffer(length + octets(mac.length()));
        out.bytes(message, 0, length);
        out.setU16(ADDITIONAL_COUNT_AT, out.u16At(ADDITIONAL_COUNT_AT) + 1);
        keyName.appendTo(out);
        out.u16(QueryParser.TYPE_TSIG);
        out.u16(CLASS_ANY);
        out.u32(0);
        out.u16(algorithm.length() + 16 + mac.length() + other.length());
        algorithm.appendTo(out);
        appendTime(out, signedAtSeconds);
        out.u16(fudgeSeconds);
        appendWithLength(out, mac);
        out.u16(originalId);
        out.u16(error);
        appendWithLength(out, other);
        return out.toByteArray();
    }

    /** Returns the size of this record in a message, with a MAC of the given length. */
    int octets(int macOctets) {
        return keyName.length() + 10 + algorithm.length() + 16 + macOctets + other.length();
    }

    static void appendTime(WireBuffer out, long seconds) {
        out.u16((int) (seconds >>> 32));
        out.u32(seconds);
    }

    private static void appendWithLength(WireBuffer out, OctetString octets) {
        out.u16(octets.length());
        octets.appendTo(out);
    }
}
