package io.headgate.etcd;

import io.headgate.store.EphemeralMember;
import io.headgate.store.Keyspace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CountDownLatch;

/**
 * A server backed by an in-memory member, for tests, for trying clients manually, and for measuring the cost of the API
 * alone.
 */
final class EphemeralServer implements AutoCloseable {
    private final EphemeralMember member;
    private final EtcdServer server;

    private EphemeralServer(EphemeralMember member, EtcdServerSettings settings) throws IOException {
        this.member = member;
        server = EtcdServer.start(member, settings);
    }

    static EphemeralServer start() throws IOException {
        return start(new Keyspace());
    }

    /** One that begins with this store. */
    static EphemeralServer start(Keyspace keyspace) throws IOException {
        return new EphemeralServer(
                new EphemeralMember(keyspace),
                EtcdServerSettings.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }

    static EphemeralServer start(EtcdServerSettings settings) throws IOException {
        return new EphemeralServer(new EphemeralMember(), settings);
    }

    EphemeralMember member() {
        return member;
    }

    EtcdServer server() {
        return server;
    }

    InetSocketAddress address() {
        return server.address();
    }

    @Override
    public void close() {
        server.close();
        member.close();
    }

    /** Serves at a free port of loopback until it is killed. */
    public static void main(String[] none) throws IOException, InterruptedException {
        try (var server = start()) {
            System.out.println(server.address().getPort());
            new CountDownLatch(1).await();
        }
    }
}
