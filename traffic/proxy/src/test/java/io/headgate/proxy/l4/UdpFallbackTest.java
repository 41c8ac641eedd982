package io.headgate.proxy.l4;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class UdpFallbackTest {
    private final UdpFallback fallback = new UdpFallback(List.of());

    private boolean keep(int length, long nowNanos) {
        return fallback.keep(Unpooled.wrappedBuffer(new byte[length]), 0, length, nowNanos);
    }

    @Test
    void keepsAtMost8KiB() {
        assertThat(keep(8192, 0)).isTrue();
        assertThat(keep(1, 0)).isFalse();
    }

    @Test
    void keepsAtMostEightDatagrams() {
        for (int i = 0; i < 8; i++) {
            assertThat(keep(0, 0)).isTrue();
        }
        assertThat(keep(0, 0)).isFalse();
    }

    @Test
    void endsWithADatagramAfterTheFirstSecond() {
        assertThat(keep(1, 5_000_000_000L)).isTrue();
        assertThat(keep(1, 6_000_000_000L)).isTrue();
        assertThat(keep(1, 6_000_000_001L)).isFalse();
    }
}
