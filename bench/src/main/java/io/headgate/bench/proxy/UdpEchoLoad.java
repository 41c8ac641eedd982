package io.headgate.bench.proxy;

import io.headgate.bench.load.DatagramLoad;
import io.headgate.bench.load.DatagramWorkload;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * UDP echo load through a proxy: {@code clients} sockets each send 128 bytes, one datagram at a time, and receive them
 * back. The echo backend runs on the clients' thread, so that no thread has to be woken, and exists only during a time
 * slice.
 */
public record UdpEchoLoad(int clients) implements ProxyLoad {

    /** @param url {@code udp://FRONT-PORT/BACKEND-PORT} */
    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        var ports = url.substring("udp://".length()).split("/", -1);
        var load = DatagramLoad.open(
                Integer.parseInt(ports[0]), new Payload(), new LoadPacing.Closed(), clients, clients, seed);
        load.echo(Integer.parseInt(ports[1]));
        return load;
    }

    /** An id and 126 octets that depend on the message's number. */
    public static final class Payload implements DatagramWorkload {
        private static final int PATTERNS = 256;
        private static final int BYTES = 126;

        private final byte[][] patterns = new byte[PATTERNS][BYTES];
        private final byte[] received = new byte[BYTES];

        public Payload() {
            for (int number = 0; number < PATTERNS; number++) {
                Arrays.fill(patterns[number], (byte) number);
            }
        }

        @Override
        public int count() {
            return PATTERNS;
        }

        @Override
        public void write(int number, int id, ByteBuffer to) {
            to.putShort((short) id).put(patterns[number]);
        }

        @Override
        public boolean isRight(int number, ByteBuffer message) {
            if (message.remaining() != 2 + BYTES) {
                return false;
            }
            message.getShort();
            message.get(received);
            return Arrays.equals(received, patterns[number]);
        }
    }
}
