package io.headgate.rollout.impact;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Configurations, and two loopback ports of which one accepts connections and the other refuses them. */
final class ImpactFixtures implements AutoCloseable {
    final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    final String up = "127.0.0.1:" + server.getLocalPort();
    final String down;

    /** Holds the port without listening, so that no other test gets it. */
    private final Socket bound = new Socket();

    ImpactFixtures() throws IOException {
        bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        down = "127.0.0.1:" + bound.getLocalPort();
    }

    static Configuration read(String yaml) {
        return switch (ConfigReader.read("front.yaml", yaml)) {
            case ConfigResult.Valid(var configuration, var _) -> configuration;
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems + "\n" + yaml);
        };
    }

    @Override
    public void close() throws IOException {
        server.close();
        bound.close();
    }
}
