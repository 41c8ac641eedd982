package io.headgate.nftables;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * An endpoint that responds to each line and each datagram with its own name and the client's address, separated by a
 * space. If the request is a number, it first sends that many bytes.
 */
final class NamedServer implements AutoCloseable {
    private final String name;
    private final ServerSocket listening;
    private final DatagramSocket datagrams;

    /** Opens its sockets where the calling thread is, on any address. */
    NamedServer(String name, int port) throws IOException {
        this.name = name;
        listening = new ServerSocket();
        listening.setReuseAddress(true);
        listening.bind(new InetSocketAddress(port));
        datagrams = new DatagramSocket(new InetSocketAddress(port));
        Thread.ofVirtual().name("accept-" + name).start(this::accept);
        Thread.ofVirtual().name("receive-" + name).start(this::receive);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listening.accept();
                Thread.ofVirtual().name("serve-" + name).start(() -> serve(client));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            var lines = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isEmpty()) {
                    client.getOutputStream().write(new byte[Integer.parseInt(line)]);
                }
                String said = name + " " + client.getInetAddress().getHostAddress() + "\n";
                client.getOutputStream().write(said.getBytes(US_ASCII));
            }
        } catch (IOException _) {
            // The client has gone.
        }
    }

    private void receive() {
        try {
            var packet = new DatagramPacket(new byte[64], 64);
            while (true) {
                datagrams.receive(packet);
                String said = name + " " + packet.getAddress().getHostAddress();
                datagrams.send(new DatagramPacket(said.getBytes(US_ASCII), said.length(), packet.getSocketAddress()));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        datagrams.close();
    }
}
