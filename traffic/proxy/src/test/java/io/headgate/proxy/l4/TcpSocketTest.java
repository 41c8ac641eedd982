package io.headgate.proxy.l4;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.io.SplicePipe;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.memory.WorkerMemory;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.TcpEndpoint;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks that a read reports a reset even if another system call has consumed the socket's pending error. */
@EnabledOnOs(OS.LINUX)
class TcpSocketTest {
    @AutoClose
    private final TcpEndpoint endpoint = new TcpEndpoint();

    @AutoClose
    private final SplicePipe.Pool pipes = new SplicePipe.Pool(1);

    @AutoClose
    private final TcpSocket socket = connect();

    @AutoClose
    private final Socket peer = endpoint.take();

    @AutoClose
    private final TcpSocket opposite = connect();

    @AutoClose
    private final Socket oppositePeer = endpoint.take();

    private final ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(16);

    TcpSocketTest() throws IOException, InterruptedException {}

    @AfterEach
    void release() {
        buffer.release();
    }

    @Test
    void aResetSurvivesASpliceFromTheSocket() throws IOException {
        resetPeer();
        assertThat(socket.splice(opposite, pipes)).isZero();
        assertThat(read()).isEqualTo(TcpSocket.BROKEN);
    }

    @Test
    void aResetSurvivesASpliceToTheSocket() throws IOException {
        resetPeer();
        oppositePeer.getOutputStream().write(1);
        RunningProxy.await("the splice to fail", () -> opposite.splice(socket, pipes) == TcpSocket.BROKEN);
        assertThat(read()).isEqualTo(TcpSocket.BROKEN);
    }

    @Test
    void aResetSurvivesAWriteAndFollowsTheDataBeforeIt() throws IOException {
        peer.getOutputStream().write(new byte[3]);
        resetPeer();
        writeUntilFailure();
        assertThat(read()).isEqualTo(3);
        assertThat(read()).isEqualTo(TcpSocket.BROKEN);
    }

    @Test
    void aWriteAfterAnOrderlyCloseIsNoReset() throws IOException {
        peer.close();
        writeUntilFailure();
        assertThat(read()).isEqualTo(TcpSyscalls.END);
    }

    @SuppressWarnings("NullAway") // an unregistered socket does not use its relay
    private TcpSocket connect() throws IOException {
        Epoll.ensureAvailability();
        TcpSocket connecting = TcpSocket.connecting(
                endpoint.address(),
                new TcpSyscalls(),
                /* relay= */ null,
                new WorkerMemory(new NodeMemory(1 << 30), 0).open(ConnectionMemory.Kind.TCP, () -> {}));
        connecting.endHandshake();
        return connecting;
    }

    private void resetPeer() throws IOException {
        peer.setSoLinger(true, 0);
        peer.close();
        // getpeername fails after a reset, and leaves the pending error in place.
        var wrapper = new io.netty.channel.unix.Socket(socket.fd().intValue());
        RunningProxy.await("the reset", () -> wrapper.remoteAddress() == null);
    }

    private void writeUntilFailure() {
        RunningProxy.await("a write to fail", () -> !socket.write(buffer, 1, /* isLast= */ false, buffer.alloc()));
    }

    private int read() {
        return socket.read(buffer);
    }
}
