package io.headgate.dns.server;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.OutgoingQuery;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A blocking DNS client for control loops and commands. Immutable and thread-safe; never call it on an event loop. An
 * interrupt ends a call on a virtual thread.
 *
 * <p>Each exchange has its own socket with a random port and a random ID, and accepts only a response from the server
 * that repeats the ID, the opcode and the question (RFC 5452). It follows no referral and validates no signature.
 *
 * @param timeout for each UDP attempt, for connecting, and for each message over TCP
 * @param attempts the number of times that a query is sent over UDP
 * @param source the local address; null lets the kernel choose
 */
public record DnsClient(
        Duration timeout, int attempts, @Nullable InetAddress source) {
    /** Three attempts of two seconds each. */
    public static final DnsClient DEFAULT = new DnsClient(Duration.ofSeconds(2), 3, null);

    private static final SecureRandom IDS = new SecureRandom();

    /** More than any query of ours allows a server to send. */
    private static final int MAX_DATAGRAM_OCTETS = 4_096;

    private static final int HEADER_OCTETS = 12;
    private static final int FORMAT_ERROR = 1;

    public DnsClient {
        if (!timeout.isPositive() || attempts < 1) {
            throw new IllegalArgumentException(attempts + " attempts of " + timeout + " (expected: both positive)");
        }
    }

    public DnsClient withSource(@Nullable InetAddress address) {
        return new DnsClient(timeout, attempts, address);
    }

    /** Returns an unpredictable message ID. */
    public static int nextId() {
        return IDS.nextInt(0x10000);
    }

    /**
     * Sends a query over UDP, and repeats it over TCP if the response is truncated. The caller checks the response
     * code and the AA flag. A server that rejects EDNS is queried again without it, unless the query needs DNSSEC.
     *
     * @throws SocketTimeoutException if no attempt gets a response
     */
    public DnsMessage query(InetSocketAddress server, OutgoingQuery query) throws IOException {
        DnsMessage response = parse(exchange(server, query.toWire(nextId())));
        boolean rejectsEdns = response.rcode() == FORMAT_ERROR && query.hasEdns() && !query.wantsDnssec();
        return rejectsEdns ? query(server, query.withoutEdns()) : response;
    }

    /**
     * Sends any request, such as a NOTIFY with a signature, over UDP and then over TCP if the response is truncated.
     *
     * @param request a complete message, with an ID from {@link #nextId()}
     * @return the octets of the response, which {@link DnsMessage#parse} accepts
     */
    public byte[] exchange(InetSocketAddress server, byte[] request) throws IOException {
        DnsMessage sent = parse(request);
        byte[] response = overUdp(server, request, sent);
        if (!isTruncated(response)) {
            return response;
        }
        try (DnsStream stream = connect(server)) {
            stream.send(request);
            response = stream.receive();
        }
        if (!isResponseTo(sent, parse(response))) {
            throw new ProtocolException("the response over TCP belongs to another query");
        }
        return response;
    }

    /** Opens a TCP connection, for a zone transfer or for many queries. */
    public DnsStream connect(InetSocketAddress server) throws IOException {
        return DnsStream.connect(server, source, timeout);
    }

    /** Returns whether a message is the response to a request. An error may omit the question. */
    public static boolean isResponseTo(DnsMessage request, DnsMessage response) {
        return response.isResponse()
                && response.id() == request.id()
                && response.opcode() == request.opcode()
                && (Objects.equals(response.question(), request.question())
                        || (response.question() == null && response.rcode() != 0));
    }

    private byte[] overUdp(InetSocketAddress server, byte[] request, DnsMessage sent) throws IOException {
        try (var socket = new DatagramSocket(new InetSocketAddress(source, 0))) {
            socket.connect(server);
            for (int attempt = 0; attempt < attempts; attempt++) {
                socket.send(new DatagramPacket(request, request.length));
                try {
                    return receive(socket, sent, System.nanoTime() + timeout.toNanos());
                } catch (SocketTimeoutException _) {
                    // The query or its response was lost.
                }
            }
        }
        throw new SocketTimeoutException("no response within " + timeout.toMillis() * attempts + " ms");
    }

    /** Skips datagrams that are not the response, so that a forged one cannot end the exchange. */
    private static byte[] receive(DatagramSocket socket, DnsMessage sent, long deadlineNanos) throws IOException {
        var buffer = new byte[MAX_DATAGRAM_OCTETS];
        while (true) {
            var packet = new DatagramPacket(buffer, buffer.length);
            socket.setSoTimeout(millisUntil(deadlineNanos));
            socket.receive(packet);
            byte[] response = Arrays.copyOf(buffer, packet.getLength());
            if (isTruncated(response)) {
                // It may end in the middle of a record, or lack the question. TCP gets the real response.
                if (((response[0] & 0xFF) << 8 | (response[1] & 0xFF)) == sent.id()) {
                    return response;
                }
                continue;
            }
            try {
                if (isResponseTo(sent, parse(response))) {
                    return response;
                }
            } catch (MalformedMessageException _) {
                // Not a response either.
            }
        }
    }

    private static boolean isTruncated(byte[] message) {
        return message.length >= HEADER_OCTETS && (message[2] & 0x82) == 0x82;
    }

    private static DnsMessage parse(byte[] message) throws MalformedMessageException {
        return DnsMessage.parse(message, message.length);
    }

    /** Returns a socket timeout, which is never 0 because that means no limit. */
    static int millisUntil(long deadlineNanos) throws SocketTimeoutException {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
            throw new SocketTimeoutException("timed out");
        }
        return Math.clamp(TimeUnit.NANOSECONDS.toMillis(leftNanos), 1, Integer.MAX_VALUE);
    }
}
