package io.headgate.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.proxy.io.AcceptBatch;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListenSocketFactoryTest {
    private final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

    @Test
    void aClientCannotConnectToTheProbeOfAPort() throws IOException {
        try (var _ = ListenSocketFactory.probeTcp(address)) {
            assertThatThrownBy(() -> new Socket(address.getAddress(), address.getPort()).close())
                    .isInstanceOf(ConnectException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EnabledOnOs(OS.LINUX)
    void anEpollListenerAcceptsInBatches(boolean isUnixSocket) {
        ServerBootstrap bootstrap = ListenSocketFactory.withSocketOptions(IoTransport.EPOLL, isUnixSocket);

        assertThat(bootstrap.config().options().get(ChannelOption.RECVBUF_ALLOCATOR))
                .isInstanceOf(AcceptBatch.class);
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
