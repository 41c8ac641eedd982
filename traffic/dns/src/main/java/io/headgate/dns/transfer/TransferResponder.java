package io.headgate.dns.transfer;

import io.headgate.dns.QueryOutcome;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.RecordSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the queries of secondaries: requests for a transfer, and any query with a TSIG record. Immutable; read by
 * any thread. It allocates, so ordinary queries must not reach it.
 */
public final class TransferResponder {
    static final int CLASS_IN = 1;

    /**
     * A zone that secondaries may transfer.
     *
     * @param version null while this node has no content that a serial names
     */
    public record Offered(TransferPolicy policy, @Nullable ZoneVersion version) {}

    /**
     * A query that {@link QueryParser} has accepted.
     *
     * @param message has the query from index 0
     * @param maxUdpOctets the server's limit for a response over UDP; 0 over TCP
     */
    @SuppressWarnings("ArrayRecordComponent") // a view of the worker's buffer, for the duration of one call
    public record Request(byte[] message, int length, IpAddress client, int maxUdpOctets) {
        boolean isTcp() {
            return maxUdpOctets == 0;
        }
    }

    /** The response to a request. */
    public sealed interface Reply {
        /** One message. It has a {@code rejection} only if it denies the transfer of an offered zone. */
        @SuppressWarnings("ArrayRecordComponent") // the caller sends it at once
        record Message(
                byte[] octets,
                QueryOutcome outcome,
                @Nullable Rejection rejection) implements Reply {}

        /** A full transfer. Send {@code busy} instead if too many are in flight. */
        record Transfer(DnsName zone, TransferStream stream, Supplier<byte[]> busy) implements Reply {}
    }

    /** A denied transfer. The reason is for the log, and has no text of the client. */
    public record Rejection(DnsName zone, String reason) {}

    private final Map<DnsName, Offered> zones;
    private final List<TsigKey> keys;

    public TransferResponder(Map<DnsName, Offered> zones) {
        this.zones = Map.copyOf(zones);
        keys = zones.values().stream()
                .flatMap(zone -> zone.policy.groups().stream())
                .map(SecondaryGroup::key)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /**
     * Returns the response to a request.
     *
     * @param ordinary supplies the complete response without TSIG; not called unless that is sent
     * @param outcome of that response
     */
    public Reply respond(Request request, Supplier<byte[]> ordinary, QueryOutcome outcome, long nowSeconds) {
        DnsMessage query;
        TsigServer tsig;
        try {
            query = DnsMessage.parse(request.message, request.length);
            tsig = TsigServer.verify(request.message, query, keys, nowSeconds);
        } catch (MalformedMessageException _) {
            return formatError(request, nowSeconds);
        }
        var writer = new ResponseWriter(query, tsig);
        DnsMessage.Question question = query.question();
        Offered zone = question != null && isTransfer(question) ? zones.get(question.name()) : null;
        if (tsig != null && tsig.key() == null) {
            return new Reply.Message(
                    writer.empty(ResponseWriter.NOT_AUTHORIZED, nowSeconds),
                    QueryOutcome.REFUSED,
                    question == null || zone == null ? null : new Rejection(question.name(), tsig.problem()));
        }
        if (question == null || zone == null) {
            return sign(request, ordinary.get(), outcome, tsig, writer, nowSeconds);
        }
        DnsName apex = question.name();
        if (!zone.policy.admits(request.client, tsig == null ? null : tsig.key())) {
            String reason = tsig == null
                    ? "its address is not allowed without a TSIG key"
                    : "no entry of the zone allows its address with that secret of the TSIG key " + tsig.key();
            return new Reply.Message(
                    writer.empty(ResponseWriter.REFUSED, nowSeconds),
                    QueryOutcome.REFUSED,
                    new Rejection(apex, reason));
        }
        if (zone.version == null) {
            return new Reply.Message(
                    writer.empty(ResponseWriter.SERVER_FAILURE, nowSeconds),
                    QueryOutcome.SERVER_FAILURE,
                    new Rejection(apex, "this node has no serial for its records"));
        }
        return transfer(request, query, zone.version, writer, nowSeconds);
    }

    private static boolean isTransfer(DnsMessage.Question question) {
        return question.questionClass() == CLASS_IN
                && (question.type() == QueryParser.TYPE_AXFR || question.type() == QueryParser.TYPE_IXFR);
    }

    /** IXFR gets the whole zone, or the SOA record alone if the client is current or uses UDP (RFC 1995). */
    private static Reply transfer(
            Request request, DnsMessage query, ZoneVersion version, ResponseWriter writer, long nowSeconds) {
        boolean isIncremental = Objects.requireNonNull(query.question()).type() == QueryParser.TYPE_IXFR;
        OptionalLong theirs = serial(query.authorities(), version.content().apex());
        if (isIncremental ? theirs.isEmpty() : !request.isTcp()) {
            return message(writer.empty(ResponseWriter.FORMAT_ERROR, nowSeconds), QueryOutcome.FORMAT_ERROR);
        }
        if (request.isTcp() && !(isIncremental && Serials.hasReached(theirs.getAsLong(), version.serial()))) {
            return new Reply.Transfer(
                    version.content().apex(),
                    new TransferStream(version, writer, nowSeconds),
                    () -> writer.empty(ResponseWriter.SERVER_FAILURE, nowSeconds));
        }
        RecordSet soa = version.content().soa(version.serial());
        writer.begin(ResponseWriter.AUTHORITATIVE);
        writer.add(soa, soa.data().getFirst(), soa.owner());
        return writer.octets() <= limit(request, writer)
                ? message(writer.end(nowSeconds), QueryOutcome.ANSWER)
                : truncated(writer, nowSeconds);
    }

    /** Returns the serial of a zone's SOA record among some records. */
    static OptionalLong serial(List<MessageRecord> records, DnsName apex) {
        return records.stream()
                .filter(record -> record.type() == DnsRecordType.SOA.code()
                        && record.owner().equals(apex)
                        && record.data().length() > ZoneContent.SERIAL_FROM_END)
                .mapToLong(record -> ZoneContent.soaField(record.data(), ZoneContent.SERIAL_FROM_END))
                .findFirst();
    }

    private static Reply sign(
            Request request,
            byte[] response,
            QueryOutcome outcome,
            @Nullable TsigServer tsig,
            ResponseWriter writer,
            long nowSeconds) {
        if (tsig == null) {
            return message(response, outcome);
        }
        return response.length + tsig.addedOctets() <= limit(request, writer)
                ? message(tsig.sign(response, response.length, nowSeconds), outcome)
                : truncated(writer, nowSeconds);
    }

    private static int limit(Request request, ResponseWriter writer) {
        return request.isTcp() ? QueryParser.MAX_MESSAGE_OCTETS : Math.min(request.maxUdpOctets, writer.udpOctets());
    }

    private static Reply truncated(ResponseWriter writer, long nowSeconds) {
        return message(
                writer.empty(ResponseWriter.AUTHORITATIVE | ResponseWriter.TRUNCATED, nowSeconds),
                QueryOutcome.TRUNCATED);
    }

    private static Reply formatError(Request request, long nowSeconds) {
        byte[] header = Arrays.copyOf(request.message, 4);
        int id = (header[0] & 0xFF) << 8 | (header[1] & 0xFF);
        var bare = new DnsMessage(id, header[2] << 8, /* question= */ null, List.of(), List.of(), List.of());
        return message(
                new ResponseWriter(bare, /* tsig= */ null).empty(ResponseWriter.FORMAT_ERROR, nowSeconds),
                QueryOutcome.FORMAT_ERROR);
    }

    private static Reply message(byte[] octets, QueryOutcome outcome) {
        return new Reply.Message(octets, outcome, /* rejection= */ null);
    }
}
