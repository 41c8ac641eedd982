package io.headgate.dns.wire;

import java.util.ArrayList;
import java.util.List;

/** Reads the fields of an untrusted DNS message in order. Not for the hot path; confined to one thread. */
public final class MessageReader {
    private final byte[] message;
    private final int length;
    private int at;

    /** Reads {@code message[at..length)}. Compression pointers count from index 0. */
    public MessageReader(byte[] message, int at, int length) {
        this.message = message;
        this.at = at;
        this.length = length;
    }

    public int position() {
        return at;
    }

    public int u16() throws MalformedMessageException {
        require(2, length);
        at += 2;
        return (message[at - 2] & 0xFF) << 8 | (message[at - 1] & 0xFF);
    }

    public OctetString octets(int count) throws MalformedMessageException {
        require(count, length);
        at += count;
        return OctetString.of(message, at - count, count);
    }

    public DnsName name() throws MalformedMessageException {
        var name = new WireBuffer(32);
        appendName(name, length);
        return DnsName.ofWire(name.array(), 0, name.length());
    }

    public List<MessageRecord> records(int count) throws MalformedMessageException {
        List<MessageRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(record());
        }
        return records;
    }

    private MessageRecord record() throws MalformedMessageException {
        int offset = at;
        DnsName owner = name();
        int type = u16();
        int recordClass = u16();
        int ttlSeconds = u16() << 16 | u16();
        int octets = u16();
        require(octets, length);
        int end = at + octets;
        var data = new WireBuffer(octets);
        RdataNames names = RdataNames.of(type);
        if (names != null && octets > 0) {
            int before = names.offset(message, at, end);
            require(before, end);
            data.bytes(message, at, before);
            at += before;
            for (int i = 0; i < names.count(); i++) {
                appendName(data, end);
            }
        }
        data.bytes(message, at, end - at);
        at = end;
        return new MessageRecord(
                owner, type, recordClass, ttlSeconds, OctetString.of(data.array(), 0, data.length()), offset);
    }

    /** Each pointer must lead before the previous one's target, and there are few, so the work is bounded. */
    private void appendName(WireBuffer name, int end) throws MalformedMessageException {
        int start = name.length();
        int next = at;
        int earliest = at;
        int pointers = 0;
        while (true) {
            int limit = pointers == 0 ? end : length;
            int label = next < limit ? message[next] & 0xFF : -1;
            if (label >= 0xC0 && next + 1 < limit) {
                int target = (label & 0x3F) << 8 | (message[next + 1] & 0xFF);
                if (target >= earliest || pointers > DnsName.MAX_OCTETS / 2) {
                    throw malformed("an invalid compression pointer", next);
                }
                at = pointers++ == 0 ? next + 2 : at;
                next = target;
                earliest = target;
                continue;
            }
            if (label < 0
                    || label > DnsName.MAX_LABEL_OCTETS
                    || next + label >= limit
                    || name.length() - start + label >= DnsName.MAX_OCTETS) {
                throw malformed("an invalid name", next);
            }
            name.bytes(message, next, 1 + label);
            next += 1 + label;
            if (label == 0) {
                at = pointers == 0 ? next : at;
                return;
            }
        }
    }

    private void require(int octets, int end) throws MalformedMessageException {
        if (octets > end - at) {
            throw malformed("an incomplete field", at);
        }
    }

    private static MalformedMessageException malformed(String what, int offset) {
        return new MalformedMessageException("the DNS message has " + what + " at octet " + offset);
    }
}
