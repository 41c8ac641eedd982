package io.headgate.dns.migration;

import io.headgate.dns.transfer.TsigClient;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OutgoingQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one AXFR (RFC 5936). Confined to one thread, except for {@link #recordCount()}.
 *
 * <p>Send {@link #request}, and pass each message of the response to {@link #accept} until that returns the zone.
 */
public final class IncomingTransfer {
    /**
     * Bounds on what a faulty server can make the client store or wait for.
     *
     * @param octets of all names and data, without compression
     */
    public record Limits(int records, long octets, Duration duration) {
        /** Above the largest zones outside of top-level domains, which have a few million names. */
        public static final Limits DEFAULT = new Limits(20_000_000, 2L << 30, Duration.ofHours(1));
    }

    private static final int AXFR = 252;
    private static final int TSIG = 250;
    private static final int CLASS_IN = 1;
    private static final int SOA = DnsRecordType.SOA.code();

    /** Two root names and five numbers. */
    private static final int MIN_SOA_OCTETS = 22;

    private final DnsName apex;
    private final @Nullable TsigClient tsig;
    private final Limits limits;
    private final List<MessageRecord> records = new ArrayList<>();
    private int id;
    private long startSeconds;
    private long octets;

    /** Written by the owner, read by a thread that reports progress. */
    private volatile int recordCount;

    public IncomingTransfer(DnsName apex, @Nullable TsigKey key, Limits limits) {
        this.apex = apex;
        this.tsig = key == null ? null : new TsigClient(key);
        this.limits = limits;
    }

    /** Returns the request. {@code nowSeconds} counts from 1970. */
    public byte[] request(int id, long nowSeconds) {
        this.id = id;
        startSeconds = nowSeconds;
        byte[] request = OutgoingQuery.of(apex, AXFR).withoutEdns().toWire(id);
        return tsig == null ? request : tsig.sign(request, nowSeconds);
    }

    /**
     * Reads the next message, and returns the zone if it was the last one.
     *
     * @throws IOException if the server denies the transfer, or the message is invalid, forged or beyond a limit
     */
    public @Nullable TransferredZone accept(byte[] wire, long nowSeconds) throws IOException {
        DnsMessage message = DnsMessage.parse(wire, wire.length);
        DnsMessage.Question question = message.question();
        if (!message.isResponse()
                || message.id() != id
                || (question != null && !question.equals(new DnsMessage.Question(apex, AXFR, CLASS_IN)))) {
            throw new IOException("the server sent a message that does not belong to the transfer");
        }
        boolean isDenied = message.rcode() != ResponseCodes.NOERROR;
        // A server that does not know the zone may not sign its error, and the response code explains that best.
        if (tsig != null && (!isDenied || message.additionals().stream().anyMatch(record -> record.type() == TSIG))) {
            tsig.verify(wire, wire.length, nowSeconds);
        }
        if (isDenied) {
            throw new IOException(
                    "the server responded with " + ResponseCodes.name(message.rcode()) + advice(message.rcode()));
        }
        if (nowSeconds - startSeconds > limits.duration.toSeconds()) {
            throw new IOException("the transfer takes more than " + limits.duration.toMinutes() + " minutes");
        }
        if (records.isEmpty()
                && (message.answers().isEmpty() || !isSoa(message.answers().getFirst()))) {
            throw new IOException("the response does not begin with the zone's SOA record. Check that the server is"
                    + " authoritative for " + apex.withoutDot() + ".");
        }
        List<MessageRecord> answers = message.answers();
        for (int i = 0; i < answers.size(); i++) {
            if (!records.isEmpty() && isSoa(answers.get(i))) {
                return finish(answers.get(i), /* isLast= */ i == answers.size() - 1);
            }
            add(answers.get(i));
        }
        return null;
    }

    private String advice(int rcode) {
        String allow = tsig == null
                ? "allows transfers to this machine's address, or needs a TSIG key."
                : "allows transfers with this key, and to this machine's address.";
        return switch (rcode) {
            case ResponseCodes.REFUSED, ResponseCodes.NOTAUTH ->
                ". Check that it is authoritative for " + apex.withoutDot() + ", and whether it " + allow;
            case ResponseCodes.SERVFAIL -> ". Check that it has loaded the zone.";
            default -> ". It may not support zone transfers.";
        };
    }

    private boolean isSoa(MessageRecord record) {
        return record.type() == SOA
                && record.owner().equals(apex)
                && record.data().length() >= MIN_SOA_OCTETS;
    }

    private void add(MessageRecord record) throws IOException {
        if (!record.owner().isWithin(apex)) {
            throw new IOException(shown(record) + " is outside the zone. Remove it at the server.");
        }
        if (record.recordClass() != CLASS_IN) {
            throw new IOException(shown(record) + " has the class " + record.recordClass() + " (expected: IN)");
        }
        octets += record.owner().length() + record.data().length();
        if (records.size() == limits.records || octets > limits.octets) {
            throw new IOException("the zone is too large (expected: at most " + limits.records + " records and "
                    + (limits.octets >> 20) + " MiB)");
        }
        records.add(record);
        recordCount = records.size();
    }

    private static String shown(MessageRecord record) {
        return "the record " + record.owner() + " " + DnsRecordType.shown(record.type());
    }

    private TransferredZone finish(MessageRecord soa, boolean isLast) throws IOException {
        if (!isLast) {
            throw new IOException("the server sent records after the closing SOA record");
        }
        if (TransferredZone.serial(soa) != TransferredZone.serial(records.getFirst())) {
            throw new IOException("the zone changed during the transfer. Try again.");
        }
        if (tsig != null) {
            tsig.finish();
        }
        return new TransferredZone(apex, records);
    }

    /** Returns the number of records so far. Thread-safe. */
    public int recordCount() {
        return recordCount;
    }
}
