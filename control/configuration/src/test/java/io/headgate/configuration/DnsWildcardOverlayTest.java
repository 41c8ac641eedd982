package io.headgate.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DnsWildcardOverlayTest {
    @TempDir
    Path directory;

    @Test
    void aWildcardBecomesTheBindAddressOnce() throws IOException {
        assertThat(served("192.0.2.1", "':5353', '192.0.2.1:5353', '192.0.2.2:53'"))
                .containsExactly(new InetSocketAddress("192.0.2.1", 5353), new InetSocketAddress("192.0.2.2", 53));
    }

    @Test
    void withoutABindAddressItBecomesTheAddressesOfTheInterfaces() throws IOException {
        assertThat(served("0.0.0.0", "':5353'"))
                .contains(new InetSocketAddress(InetAddress.getLoopbackAddress(), 5353))
                .noneMatch(bind -> bind.getAddress().isAnyLocalAddress());
    }

    private List<InetSocketAddress> served(String bindAddress, String bind) throws IOException {
        Path file = Files.writeString(directory.resolve("dns.yaml"), """
                dns: {bind: [%s], zones: {example.test: {name-servers: [ns1], records: {ns1: {A: [192.0.2.53]}}}}}
                """.formatted(bind));
        var base = (ConfigResult.Valid) ConfigReader.read(file);
        List<InetSocketAddress> served = new ArrayList<>();
        var overlay = new DnsWildcardOverlay(InetAddress.ofLiteral(bindAddress), ConfigOverlay.NONE);
        Optional<String> error = overlay.apply(base.configuration(), merged -> {
            served.addAll(Objects.requireNonNull(merged.dns()).bind());
            return Optional.empty();
        });
        assertThat(error).isEmpty();
        return served;
    }
}
