package io.headgate.nftables;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.nftables.KernelListener.Protocol;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KernelListenerTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 2001:db8::1, false, an IPv4 address like the listener's",
        "2001:db8::1, 192.0.2.1, false, an IPv6 address like the listener's",
        "192.0.2.1, 127.0.0.1, false, a loopback address if and only if the listener binds one",
        "127.0.0.1, 192.0.2.1, false, a loopback address if and only if the listener binds one",
        "192.0.2.1, 192.0.2.2, true, port 80",
        "0.0.0.0, 192.0.2.2, true, the virtual IP address that the endpoints also have",
    })
    void whatTheKernelCouldNotForwardIsRefused(String bind, String endpoint, boolean direct, String expected) {
        ForwardingMode forwarding = direct
                ? new ForwardingMode.Direct(List.of("eth0"), List.of("eth0"))
                : new ForwardingMode.Translated(/* keepsClientAddress= */ false);
        assertThatThrownBy(() -> Listeners.listener(Protocol.TCP, forwarding, bind, 80, 9000, List.of(endpoint)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("listeners.tcp80")
                .hasMessageContaining(expected);
    }
}
