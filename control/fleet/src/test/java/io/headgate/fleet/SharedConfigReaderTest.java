package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.secrets.FleetSecrets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedConfigReaderTest {
    /** Supplies the whole configuration in place of the shared one. */
    private static final class Overrides extends NoOverrides {
        private final int gossipPort;

        Overrides(int gossipPort) {
            this.gossipPort = gossipPort;
        }

        @Override
        public InetSocketAddress gossip() {
            return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), gossipPort);
        }

        @Override
        public Mapping over(Mapping shared) {
            return (Mapping) ConfigObjects.member("front", """
                    { listeners: { web: { bind: ":8443", protocol: https, http3: true } },
                      hosts: { a.example.com: { tls: letsencrypt, routes: [{ respond: {} }] } } }
                    """).value();
        }
    }

    private static ConfigResult read(Path data, int gossipPort) {
        var overrides = new Overrides(gossipPort);
        var copy = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
        return new SharedConfigReader(() -> overrides, Scope.COMPLETE, data.resolve("node.yaml"), data)
                .read(copy, _ -> {}, new ConfigCache());
    }

    @Test
    void http3CannotHaveTheUdpPortOfGossip(@TempDir Path data) {
        assertThat(read(data, 7946)).isInstanceOf(ConfigResult.Valid.class);
        assertThat(read(data, 8443))
                .isInstanceOf(ConfigResult.Invalid.class)
                .asString()
                .contains("listeners.web.http3", "already used by node.gossip, 127.0.0.1:8443");
    }
}
