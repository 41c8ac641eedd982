package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Locale;

/**
 * Serves the Unix socket in a sandbox's directory through which the owner opens connections into the sandbox and
 * fetches the {@link EgressLog}. It runs inside the sandbox; {@link EgressControlClient} is its client.
 */
final class EgressControlServer {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int ANSWER_MILLIS = 5_000;

    /** What is asked, by its name and what it needs. */
    enum Operation {
        /** A host and a port; answered by whether somebody is there, and then by what that says. */
        CONNECT,
        /** A host, a port and a path; answered by the status that GET has, 0 if it has none. */
        GET,
        /** Answered by {@link EgressLog}. */
        SIGHTINGS
    }

    @FunctionalInterface
    interface Seen {
        EgressLog now() throws IOException;
    }

    private final SandboxNameTable names;
    private final Seen seen;

    EgressControlServer(SandboxNameTable names, Seen seen) {
        this.names = names;
        this.seen = seen;
    }

    /** Serves for ever. */
    void serve(ServerSocketChannel server) throws IOException {
        while (true) {
            SocketChannel visitor = server.accept();
            Thread.ofVirtual().start(() -> serve(visitor));
        }
    }

    private void serve(SocketChannel visitor) {
        try (visitor) {
            var in = new DataInputStream(Channels.newInputStream(visitor));
            var out = new DataOutputStream(Channels.newOutputStream(visitor));
            switch (Operation.valueOf(in.readUTF())) {
                case CONNECT -> connect(in.readUTF(), in.readInt(), visitor, out);
                case GET -> out.writeInt(get(in.readUTF(), in.readInt(), in.readUTF()));
                case SIGHTINGS -> seen.now().write(out);
            }
        } catch (IOException _) {
            // Whoever asked is gone.
        }
    }

    private void connect(String host, int port, SocketChannel visitor, DataOutputStream out) throws IOException {
        SocketChannel its = SocketChannel.open();
        try {
            InetSocketAddress address = address(host, port);
            // A database lets its own machine in, as it comes; not everybody who has the address that it listens at.
            its.bind(new InetSocketAddress(address.getAddress() instanceof Inet4Address ? "127.0.0.1" : "::1", 0));
            its.socket().connect(address, CONNECT_MILLIS);
        } catch (IOException _) {
            its.close();
            out.writeBoolean(false);
            return;
        }
        out.writeBoolean(true);
        SocketRelay.join(visitor, its);
    }

    private int get(String host, int port, String path) {
        try (var socket = new Socket()) {
            socket.connect(address(host, port), CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            OutputStream out = socket.getOutputStream();
            out.write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                    .getBytes(ISO_8859_1));
            String begin = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), ISO_8859_1);
            return begin.matches("HTTP/1\\.[01] [1-5]\\d\\d") ? Integer.parseInt(begin, 9, 12, 10) : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    /** The bubble's resolver would take this for a question of an application. */
    private InetSocketAddress address(String host, int port) throws IOException {
        if (host.equals("localhost")) {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        }
        try {
            return new InetSocketAddress(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException _) {
            SandboxNameTable.Found found = names.find(host.toLowerCase(Locale.ROOT));
            if (!found.known() || found.addresses().isEmpty()) {
                throw new IOException(host + " has no address in the sandbox");
            }
            return new InetSocketAddress(found.addresses().getFirst(), port);
        }
    }
}
