package io.headgate.dns.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed DNS message (RFC 1035, section 4.1), for everything but the server's hot path, which has {@link
 * QueryParser}.
 *
 * @param flags the second 16 bits of the header
 * @param question null if there is none, as in the later messages of a zone transfer
 */
public record DnsMessage(
        int id,
        int flags,
        @Nullable Question question,
        List<MessageRecord> answers,
        List<MessageRecord> authorities,
        List<MessageRecord> additionals) {
    public record Question(DnsName name, int type, int questionClass) {}

    public DnsMessage {
        answers = List.copyOf(answers);
        authorities = List.copyOf(authorities);
        additionals = List.copyOf(additionals);
    }

    /** Parses the first {@code length} octets. */
    public static DnsMessage parse(byte[] message, int length) throws MalformedMessageException {
        var reader = new MessageReader(message, 0, length);
        int id = reader.u16();
        int flags = reader.u16();
        int questions = reader.u16();
        int answers = reader.u16();
        int authorities = reader.u16();
        int additionals = reader.u16();
        if (questions > 1) {
            throw new MalformedMessageException("the DNS message has " + questions + " questions (expected: 0..1)");
        }
        Question question = questions == 0 ? null : new Question(reader.name(), reader.u16(), reader.u16());
        return new DnsMessage(
                id, flags, question, reader.records(answers), reader.records(authorities), reader.records(additionals));
    }

    public boolean isResponse() {
        return (flags & 0x8000) != 0;
    }

    public int opcode() {
        return flags >>> 11 & 0xF;
    }

    public boolean isAuthoritative() {
        return (flags & 0x0400) != 0;
    }

    public boolean isTruncated() {
        return (flags & 0x0200) != 0;
    }

    /** Returns the header's response code, without the extension in an OPT record. */
    public int rcode() {
        return flags & 0xF;
    }
}
