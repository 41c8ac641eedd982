package io.headgate.dns.transfer;

import io.headgate.dns.ResponderSettings;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.wire.WireBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of one response. Each repeats the question, and has an OPT and a TSIG record if the request has.
 * Only owners are compressed. Confined to one thread at a time.
 */
final class ResponseWriter {
    static final int AUTHORITATIVE = 0x0400;
    static final int TRUNCATED = 0x0200;
    static final int FORMAT_ERROR = 1;
    static final int SERVER_FAILURE = 2;
    static final int REFUSED = 5;
    static final int NOT_AUTHORIZED = 9;

    private static final int RESPONSE = 0x8000;

    /** The opcode and the RD flag. */
    private static final int ECHOED_FLAGS = 0x7900;

    private static final int POINTER = 0xC000;
    private static final int ANSWER_COUNT_AT = 6;

    private final DnsMessage request;
    private final @Nullable TsigServer tsig;
    private final @Nullable MessageRecord opt;
    private final WireBuffer out = new WireBuffer(512);

    ResponseWriter(DnsMessage request, @Nullable TsigServer tsig) {
        this.request = request;
        this.tsig = tsig;
        opt = request.additionals().stream()
                .filter(record -> record.type() == QueryParser.TYPE_OPT)
                .findFirst()
                .orElse(null);
    }

    /** Returns the most octets that the client takes over UDP. */
    int udpOctets() {
        return Math.max(QueryParser.PLAIN_UDP_OCTETS, opt == null ? 0 : opt.recordClass());
    }

    /** Begins a message with flags and a response code. */
    void begin(int flags) {
        DnsMessage.Question question = request.question();
        out.shorten(0);
        out.u16(request.id());
        out.u16(RESPONSE | (request.flags() & ECHOED_FLAGS) | flags);
        out.u16(question == null ? 0 : 1);
        out.u32(0); // answer and authority records
        out.u16(opt == null ? 0 : 1);
        if (question != null) {
            question.name().appendTo(out);
            out.u16(question.type());
            out.u16(question.questionClass());
        }
    }

    /** Adds one record to the answer section. Its owner must be at or below the name of the question. */
    void add(RecordSet set, OctetString data, DnsName apex) {
        DnsName owner = set.owner();
        out.bytes(owner.toWire(), 0, owner.length() - apex.length());
        out.u16(POINTER | QueryParser.HEADER_OCTETS);
        out.u16(set.type());
        out.u16(TransferResponder.CLASS_IN);
        out.u32(set.ttlSeconds());
        out.u16(data.length());
        data.appendTo(out);
        out.setU16(ANSWER_COUNT_AT, out.u16At(ANSWER_COUNT_AT) + 1);
    }

    /** Returns the size that the message would have if it ended now. */
    int octets() {
        return out.length() + (opt == null ? 0 : QueryParser.OPT_OCTETS) + (tsig == null ? 0 : tsig.addedOctets());
    }

    byte[] end(long nowSeconds) {
        if (opt != null) {
            DnsName.ROOT.appendTo(out);
            out.u16(QueryParser.TYPE_OPT);
            out.u16(ResponderSettings.DEFAULT_UDP_OCTETS);
            out.u32(opt.ttlSeconds() & 0x8000); // the DO flag
            out.u16(0);
        }
        return tsig == null ? out.toByteArray() : tsig.sign(out.array(), out.length(), nowSeconds);
    }

    /** Returns a message without records. */
    byte[] empty(int flags, long nowSeconds) {
        begin(flags);
        return end(nowSeconds);
    }
}
