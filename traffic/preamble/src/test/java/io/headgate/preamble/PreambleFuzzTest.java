package io.headgate.preamble;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;

/**
 * Checks that, for arbitrary bytes split at any point, both readers return a result, request no more bytes than their
 * limits, and do not change a final result when more bytes arrive. Runs the inputs under {@code src/test/resources}. To
 * fuzz for five minutes: {@code JAZZER_FUZZ=1 ./mvnw -pl traffic/preamble test -Dtest=PreambleFuzzTest}.
 */
class PreambleFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void aProxyHeaderHasOneReading(byte[] input) {
        int decided = input.length;
        for (int length = 0; length <= input.length; length++) {
            ProxyProtocolHeader part = ProxyProtocolHeader.read(input, 0, length);
            if (!(part instanceof ProxyProtocolHeader.Incomplete)) {
                decided = length;
                break;
            }
            assertThat(length).isLessThan(ProxyProtocolHeader.MAX_BYTES);
        }
        ProxyProtocolHeader first = ProxyProtocolHeader.read(input, 0, decided);
        assertThat(ProxyProtocolHeader.read(input, 0, input.length)).isEqualTo(first);
        if (first instanceof ProxyProtocolHeader.Proxied(var length, var source, var destination)) {
            assertThat(length).isEqualTo(decided);
            byte[] written = ProxyProtocolHeader.write(ProxyProtocolHeader.Version.V2, source, destination);
            assertThat(ProxyProtocolHeader.read(written, 0, written.length))
                    .isEqualTo(new ProxyProtocolHeader.Proxied(written.length, source, destination));
        }
    }

    @FuzzTest(maxDuration = "5m")
    void aClientHelloHasOneReading(byte[] input) {
        ClientHello whole = ClientHello.read(input, 0, input.length);
        if (whole instanceof ClientHello.Incomplete) {
            assertThat(input.length).isLessThan(ClientHello.MAX_BYTES);
        }
        int half = input.length / 2;
        if (!(ClientHello.read(input, 0, half) instanceof ClientHello.Incomplete)) {
            assertThat(ClientHello.read(input, 0, half)).isEqualTo(whole);
        }
        byte[] longer = Arrays.copyOf(input, input.length + 9);
        if (!(whole instanceof ClientHello.Incomplete)) {
            assertThat(ClientHello.read(longer, 0, longer.length)).isEqualTo(whole);
        }
    }
}
