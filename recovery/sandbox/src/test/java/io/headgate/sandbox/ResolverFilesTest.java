package io.headgate.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sandbox.model.SandboxSettings;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResolverFilesTest {
    @Test
    void namesThatAResolverWouldCompleteAreInTheHostsFile() throws Exception {
        InetAddress first = InetAddress.ofLiteral("10.1.0.5");
        InetAddress second = InetAddress.ofLiteral("10.1.0.6");
        var settings = new SandboxSettings(
                Path.of("/tmp"),
                Map.of("db", List.of(first, second), "db.example.com", List.of(first)),
                List.of(),
                Map.of(),
                List.of(),
                List.of());
        assertThat(ResolverFiles.hosts(settings))
                .startsWith("127.0.0.1 localhost\n")
                .endsWith("\n10.1.0.5 db\n10.1.0.6 db\n");
    }
}
