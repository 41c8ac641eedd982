package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.compile.PoolTestbed.Client;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.ResolvedHost;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a wildcard address, as a destination, is the loopback address of its family. */
final class WildcardEndpointTest {
    private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");

    @Test
    void requestsAndChecksReachAnIpv4Server() throws Exception {
        try (var bed = new PoolTestbed()) {
            String endpoint = bed.endpoint("app").replace("127.0.0.1", "0.0.0.0");
            bed.serve("{ pool: app }", "app: { health: /health, endpoints: [" + endpoint + "] }");
            try (Client client = bed.connect()) {
                assertThat(client.get("/").body()).isEqualTo("app");
            }
            assertThat(bed.served).contains("/health app");
        }
    }

    /** TCP and UDP listeners and the kernel's rules take their addresses from the compiled pool too. */
    @Test
    void anEndpointKeepsItsIdentifier() throws Exception {
        var configuration = TestConfigurations.valid("""
                listeners: { dns: { bind: "127.0.0.1:53", protocol: udp, pool: app } }
                pools: { app: { endpoints: ["0.0.0.0:81", "[::]:82"] } }
                """).configuration();
        List<Pool.Endpoint> endpoints = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]))
                .compile(configuration, 1)
                .pools()
                .getFirst()
                .endpoints();
        assertThat(endpoints).map(Pool.Endpoint::label).containsExactly("0.0.0.0:81", "[::]:82");
        assertThat(endpoints)
                .map(Pool.Endpoint::address)
                .containsExactly(new InetSocketAddress(PoolTestbed.LOOPBACK, 81), new InetSocketAddress(IPV6, 82));
    }

    @Test
    void aNameLeadsToLoopbackUnlessItIsUntrusted(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "0.0.0.0 any.test\n:: any.test\n");
        var names = new HostNameResolver(hosts, directory.resolve("resolv.conf"), 1);
        ResolvedHost trusted = names.name("any.test");
        ResolvedHost untrusted = names.untrusted("any.test");
        HostNameResolver.awaitFirstLookups(List.of(trusted, untrusted), Await.LIMIT);

        assertThat(trusted.addresses()).containsExactly(PoolTestbed.LOOPBACK, IPV6);
        assertThat(untrusted.addresses()).isEmpty();
    }
}
