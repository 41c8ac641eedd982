package io.headgate.node.accesslog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.model.EndpointAddress;
import io.headgate.handover.UnixDatagramSender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Sends each line, without its line break, as one datagram. The receiver may start later, or restart. */
final class SyslogOutput implements LogOutput {
    /** Longer messages are truncated: a UDP datagram holds 65,507 bytes. */
    private static final int MAX_MESSAGE_BYTES = 65_000;

    private final EndpointAddress address;
    private @Nullable UnixDatagramSender unix;
    /** Not connected, so that the ICMP error for one message does not fail the next. */
    private @Nullable DatagramChannel udp;

    SyslogOutput(EndpointAddress address) {
        this.address = address;
    }

    /** Does nothing, because a missing receiver must not reject a configuration. */
    @Override
    public void open() {}

    @Override
    public int write(byte[] lines, int from, int to) throws IOException {
        int end = from;
        while (lines[end] != '\n') {
            end++;
        }
        int length = Math.min(end - from, MAX_MESSAGE_BYTES);
        Path socket = address.socket();
        if (socket != null) {
            sendTo(socket, new String(lines, from, length, UTF_8));
        } else {
            // The JDK caches the lookup for 30 seconds.
            var server = new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
            if (udp == null) {
                udp = DatagramChannel.open();
            }
            udp.send(ByteBuffer.wrap(lines, from, length), server);
        }
        return end + 1;
    }

    private void sendTo(Path socket, String message) throws IOException {
        if (unix != null) {
            try {
                unix.send(message);
                return;
            } catch (IOException _) {
                // A restarted receiver has a new socket at the same path.
                close();
            }
        }
        unix = UnixDatagramSender.connect(socket);
        unix.send(message);
    }

    @Override
    public void close() throws IOException {
        if (unix != null) {
            unix.close();
            unix = null;
        }
        if (udp != null) {
            udp.close();
            udp = null;
        }
    }
}
