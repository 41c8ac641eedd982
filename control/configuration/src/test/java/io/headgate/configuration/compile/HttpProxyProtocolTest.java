package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.compile.PoolTestbed.Client;
import io.headgate.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code proxy-protocol} on pools of HTTP routes. */
final class HttpProxyProtocolTest {
    @AutoClose
    private final PoolTestbed bed = new PoolTestbed();

    private void serve(String keys, String endpoints) throws Exception {
        bed.serve("{ pool: app }", "app: { %s, endpoints: [%s] }".formatted(keys, endpoints));
    }

    private static String addresses(Client client) {
        return client.socket.getLocalSocketAddress() + " " + client.socket.getRemoteSocketAddress();
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v2"})
    void aConnectionServesOneClientAndClosesWithIt(String version) throws Exception {
        serve("proxy-protocol: " + version, bed.endpoint("a"));
        try (Client one = bed.connect();
                Client two = bed.connect()) {
            for (int i = 0; i < 2; i++) {
                assertThat(one.get("/").body()).isEqualTo("a #1 " + addresses(one));
                assertThat(two.get("/").body()).isEqualTo("a #2 " + addresses(two));
            }
        }
        Await.until("the connections have closed", () -> bed.open.get() == 0);
    }

    @Test
    void theClientsOfATrustedProxyShareNoConnectionEvenAtTheLimit() throws Exception {
        serve("proxy-protocol: v2, limits: { connections: 2 }", bed.endpoint("a"));
        try (Client balancer = bed.connect()) {
            for (int client : List.of(1, 2, 1, 3, 4, 1)) {
                assertThat(balancer.get("/", "x-forwarded-for: 192.0.2." + client)
                                .body())
                        .contains(" /192.0.2." + client + ":0 ");
            }
        }
    }

    @Test
    void thePolicyStillSelectsTheEndpointUnlessCredentialsBindIt() throws Exception {
        serve("proxy-protocol: v2", bed.endpoint("a") + ", " + bed.endpoint("b"));
        try (Client client = bed.connect()) {
            for (int i = 0; i < 6; i++) {
                client.get("/");
            }
            assertThat(bed.served).containsOnly("/ a #1 " + addresses(client), "/ b #1 " + addresses(client));

            String alice = "x-forwarded-for: 192.0.2.1";
            String bound = client.get("/", alice, "authorization: NTLM alice").body();
            assertThat(bound).contains("#2 /192.0.2.1:0 ");
            assertThat(List.of(
                            client.get("/", alice).body(),
                            client.get("/", alice).body()))
                    .containsOnly(bound);
        }
    }

    @Test
    void checksAndMirrorsNameNoClient() throws Exception {
        bed.serve(
                "{ pool: app, mirror: app }",
                "app: { proxy-protocol: v2, health: /health, endpoints: [%s] }".formatted(bed.endpoint("a")));
        try (Client client = bed.connect()) {
            assertThat(client.get("/copied").body()).endsWith(addresses(client));
            for (String path : List.of("/health", "/copied")) {
                Await.until(path, () -> bed.served.stream().anyMatch(line -> line.matches(path + " a #\\d LOCAL")));
            }
        }
    }

    @Test
    void aReloadReplacesTheConnectionsThatBeganDifferently() throws Exception {
        String endpoint = bed.endpoint("a");
        serve("proxy-protocol: v1", endpoint);
        try (Client client = bed.connect()) {
            assertThat(client.get("/").body()).startsWith("a #1");
            serve("proxy-protocol: v2", endpoint);
            assertThat(client.get("/").body()).isEqualTo("a #2 " + addresses(client));
            serve("policy: random", endpoint);
            assertThat(client.get("/").body()).isEqualTo("a");
        }
    }
}
