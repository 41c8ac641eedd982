package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.testkit.FreePorts;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the results of the system calls and the packets that they cause, as counted by the kernel. */
@EnabledOnOs(OS.LINUX)
class TcpSyscallsTest {
    // linux/tcp.h
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int TCP_QUICKACK = 12;
    private static final int NOT_SENT_AT = 144;

    @AutoClose
    private final TcpEndpoint endpoint = new TcpEndpoint();

    @AutoClose
    private final Arena arena = Arena.ofConfined();

    private final TcpSyscalls libc = new TcpSyscalls();
    private final MemorySegment bytes = arena.allocateFrom(ValueLayout.JAVA_BYTE, (byte) 1, (byte) 2, (byte) 3);
    private int descriptor;

    TcpSyscallsTest() throws IOException {
        Epoll.ensureAvailability();
    }

    @AfterEach
    void close() throws IOException {
        new Socket(descriptor).close();
    }

    private java.net.Socket connect() throws Exception {
        descriptor = libc.connect(endpoint.address());
        libc.endHandshake(descriptor);
        return endpoint.take();
    }

    private int notSent() throws IOException {
        ByteBuffer info = ByteBuffer.allocateDirect(NOT_SENT_AT + Integer.BYTES).order(ByteOrder.nativeOrder());
        new Socket(descriptor).getRawOpt(IPPROTO_TCP, TCP_INFO, info);
        return info.getInt(NOT_SENT_AT);
    }

    @Test
    void nothingYetSomethingAndTheEndAreToldApart() throws Exception {
        try (var server = connect()) {
            assertThat(libc.receive(descriptor, bytes.address(), 3)).isZero();

            server.getOutputStream().write(new byte[] {7, 8});
            RunningProxy.await("the bytes", () -> libc.receive(descriptor, bytes.address(), 3) == 2);
            assertThat(bytes.toArray(ValueLayout.JAVA_BYTE)).startsWith(7, 8);

            server.shutdownOutput();
            RunningProxy.await("the end", () -> libc.receive(descriptor, bytes.address(), 3) == TcpSyscalls.END);
        }
    }

    @Test
    void aConnectionThatWasResetIsBroken() throws Exception {
        try (var server = connect()) {
            server.setSoLinger(true, 0);
        }
        RunningProxy.await("the reset", () -> libc.receive(descriptor, bytes.address(), 3) == TcpSyscalls.BROKEN);
        assertThat(libc.send(descriptor, bytes.address(), 3, /* isMoreDue= */ false))
                .isEqualTo(TcpSyscalls.BROKEN);
    }

    @Test
    void lastWordsLeaveWithTheEnd() throws Exception {
        try (var server = connect()) {
            assertThat(libc.send(descriptor, bytes.address(), 3, /* isMoreDue= */ true))
                    .isEqualTo(3);
            assertThat(notSent()).isEqualTo(3);

            assertThat(libc.endOutput(descriptor)).isTrue();
            assertThat(server.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
        }
    }

    @Test
    void theHandshakeWaitsForFirstWordsUntilItIsEnded() throws Exception {
        // A handshake that has ended leaves no trace of it.
        descriptor = libc.connect(FreePorts.nextAddress());
        var socket = new Socket(descriptor);
        assertThat(socket.getIntOpt(IPPROTO_TCP, TCP_QUICKACK)).isZero();

        libc.endHandshake(descriptor);
        assertThat(socket.getIntOpt(IPPROTO_TCP, TCP_QUICKACK)).isOne();
    }
}
