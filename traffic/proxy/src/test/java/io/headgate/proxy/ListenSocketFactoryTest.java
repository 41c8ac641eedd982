package io.headgate.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.proxy.io.AcceptBatch;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class ListenSocketFactoryTest {
    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

    @Test
    void aClientCannotConnectToTheProbeOfAPort() throws IOException {
        try (var _ = ListenSocketFactory.probeTcp(address)) {
            assertThatThrownBy(() -> new Socket(address.getAddress(), address.getPort()).close())
                    .isInstanceOf(ConnectException.class);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aWorkerAcceptsInBatchesOnlyFromAQueueOfItsOwn() {
        assertThat(options(/* isUnixSocket= */ false).get(ChannelOption.RECVBUF_ALLOCATOR))
                .isInstanceOf(AcceptBatch.class);
        assertThat(options(/* isUnixSocket= */ true)).doesNotContainKey(ChannelOption.RECVBUF_ALLOCATOR);
    }

    private static Map<ChannelOption<?>, Object> options(boolean isUnixSocket) {
        return ListenSocketFactory.withSocketOptions(IoTransport.EPOLL, isUnixSocket)
                .config()
                .options();
    }

    @Test
    void theProbeFindsAListenerThatWouldShareItsPort() throws IOException {
        try (var other = new ServerSocket()) {
            other.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            other.bind(address);
            assertThatThrownBy(() -> ListenSocketFactory.probeTcp(address).close())
                    .isInstanceOf(BindException.class);
        }
    }
}
