package io.headgate.dns.server;

import io.headgate.dns.migration.IncomingTransfer;
import io.headgate.dns.migration.TransferredZone;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Instant;

/** Runs an {@link IncomingTransfer} over a TCP connection. Blocking and stateless. */
public final class TransferClient {
    private TransferClient() {}

    /** Returns the whole zone, or fails. The client's timeout applies to each message. */
    public static TransferredZone fetch(DnsClient client, InetSocketAddress server, IncomingTransfer transfer)
            throws IOException {
        try (DnsStream stream = client.connect(server)) {
            stream.send(transfer.request(DnsClient.nextId(), Instant.now().getEpochSecond()));
            while (true) {
                byte[] message = receive(stream, client, transfer.recordCount());
                TransferredZone zone = transfer.accept(message, Instant.now().getEpochSecond());
                if (zone != null) {
                    return zone;
                }
            }
        }
    }

    private static byte[] receive(DnsStream stream, DnsClient client, int records) throws IOException {
        try {
            return stream.receive();
        } catch (EOFException | SocketException _) {
            throw new IOException(
                    records == 0
                            ? "the server closed the connection without a response. Check that it allows transfers."
                            : "the server closed the connection before the end of the zone, after record " + records);
        } catch (SocketTimeoutException _) {
            throw new IOException("the server sent no message for "
                    + client.timeout().toSeconds() + "s, after " + records + " records");
        }
    }
}
