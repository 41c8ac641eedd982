package io.headgate.etcd;

import java.io.IOException;
import java.net.InetSocketAddress;

/** Logs in to Headgate's own server. */
class EtcdLoginTest extends LoginContract {
    @Override
    InetSocketAddress startServer() throws IOException {
        EphemeralServer server = EphemeralServer.start();
        open.add(server);
        return server.address();
    }
}
