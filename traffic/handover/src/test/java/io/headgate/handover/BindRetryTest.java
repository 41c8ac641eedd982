package io.headgate.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BindRetryTest {
    @Test
    void anAddressThatIsFreeAMomentLaterIsTaken() throws IOException {
        var attempts = new AtomicInteger();

        int taken = BindRetry.patiently(() -> {
            if (attempts.incrementAndGet() < 3) {
                throw new BindException("in use");
            }
            return attempts.get();
        });

        assertThat(taken).isEqualTo(3);
    }

    @Test
    void whoeverHasItForGoodKeepsIt() throws IOException {
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> BindRetry.patiently(
                            () -> new ServerSocket(other.getLocalPort(), 1, InetAddress.getLoopbackAddress())))
                    .isInstanceOf(BindException.class);
        }
    }

    @Test
    void whoIsInterruptedDoesNotWait() {
        var attempts = new AtomicInteger();
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> BindRetry.patiently(() -> {
                    attempts.incrementAndGet();
                    throw new BindException("in use");
                }))
                .hasMessage("in use");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(attempts).hasValue(1);
    }
}
