package io.headgate.etcd;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;

/** Logs in to a real etcd. */
@Tag("exhaustive")
class RealEtcdLoginTest extends LoginContract {
    @Override
    InetSocketAddress startServer() throws IOException {
        RealEtcd etcd = RealEtcd.start(directory);
        open.add(etcd);
        return etcd.address();
    }
}
