package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.headgate.etcd.EtcdProto.SnapshotRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EtcdConnectionTest {
    @Test
    void whoSaysNothingIsNotWaitedForForEver() throws IOException {
        InetAddress here = InetAddress.getLoopbackAddress();
        try (var silent = new ServerSocket(0, 1, here);
                EtcdConnection connection = EtcdConnection.to(here.getHostAddress(), silent.getLocalPort(), null)) {
            assertThatThrownBy(() -> connection.stream(
                            EtcdMethods.SNAPSHOT, SnapshotRequest.getDefaultInstance(), Duration.ofMillis(50)))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("no response within 50 ms");
        }
    }
}
