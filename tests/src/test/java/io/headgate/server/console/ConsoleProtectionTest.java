package io.headgate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.console.ConsoleClient.Page;
import io.headgate.server.testing.LiveCommand;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the pages of keys, quotas, authenticators and a route's settings, on a node that runs from a file. */
@Tag("system-console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleProtectionTest {
    private static final String SECRET = "the-signing-secret-of-32-or-more-bytes";
    private static final String KEY = "sk_live_aaaaaaaaaaaaaaaa";
    private static final String SIBLING = "sk_live_bbbbbbbbbbbbbbbb";

    private final int port = FreePorts.next();
    private final int web = FreePorts.next();
    private final ConsoleClient console = new ConsoleClient(port);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final StubBackend provider = StubBackend.start(FreePorts.nextAddress(), _ -> StubBackend.Reply.of(404));
    private final LiveCommand node;

    ConsoleProtectionTest(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("secret"), SECRET);
        Path file = Files.writeString(directory.resolve("front.yaml"), """
                admin: { bind: "127.0.0.1:%d", %s }
                listeners: { web: { bind: "127.0.0.1:%d" }, secure: { bind: "127.0.0.1:%d", protocol: https } }
                announce: 0s
                authenticators:
                  staff: { jwt: { issuer: "https://id.test", audience: [api], secret-file: secret } }
                  partners:
                    jwt: { issuer: "https://partners.test", audience: [api], jwks: "http://127.0.0.1:%d/k?s=%s" }
                limits:
                  api: { rate: 1/d, key: "header:x-key", plan: "query:plan", plans: { pro: { rate: 2/d, burst: 2 } } }
                  monthly: { quota: 3/month, key: "header:x-key", overrides: { %s: { quota: 9/month } } }
                hosts:
                  "*":
                    listeners: [web]
                    routes:
                      - { name: metered, match: { path: /metered }, respond: { body: ok }, limits: [monthly] }
                      - { name: locked, match: { path: /locked }, respond: { body: ok }, auth: staff }
                      - { name: open, respond: { body: ok }, limits: [api] }
                  shop.test:
                    tls: local
                    routes:
                      - name: orders
                        respond: { body: ok }
                        auth: { any: [staff, { all: [partners, { claims: { scope: { word: orders } } }] }] }
                        access: { allow: [10.0.0.0/8, "2001:db8::/32"] }
                        limits: [api, monthly]
                """.formatted(
                        port, ConsoleFleet.TOKENS, web, FreePorts.next(), provider.port(), SECRET, SIBLING));
        node = LiveCommand.start(
                "run",
                file.toString(),
                "--workers",
                "1",
                "--warm-up",
                "off",
                "--data",
                directory.resolve("data").toString());
    }

    @BeforeAll
    void start() throws Exception {
        node.await("ready:");
        console.signIn("admin");
    }

    @AfterAll
    void stop() {
        console.close();
        client.close();
        node.close();
        provider.close();
    }

    /** Returns the status of the last request. */
    private int send(int times, String path, String key) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web + path))
                .header("x-key", key)
                .build();
        int status = 0;
        for (int i = 0; i < times; i++) {
            status =
                    client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
        return status;
    }

    @Test
    void keysWithOnePrefixHaveARowEachAndAreBannedFromThePageOfTheirPlan() throws Exception {
        send(39, "/?plan=pro", KEY);
        send(16, "/?plan=pro", SIBLING);

        Page plan = console.await("limit?name=api:pro", " 51 ");
        assertThat(plan.text())
                .containsPattern("sk_l[.]{3} fp-\\w+ at its limit [^0-9]* 37 Ban sk_l[.]{3} fp-\\w+ [^0-9]* 14 Ban")
                .doesNotContain("unknown limit");
        assertThat(plan.html()).doesNotContain(KEY, SIBLING);
        assertThat(console.await("overview", "Rate limit api:pro rejects key sk_l... and 1 more")
                        .links())
                .contains("limit?name=api%3Apro");
        assertThat(console.perform("ban&limit=api", "key", "sk_l...", "for", "1h")
                        .text())
                .contains("the key is truncated");

        String ban = plan.links().stream()
                .filter(link -> link.contains("ban-listed"))
                .findFirst()
                .orElseThrow();
        assertThat(console.post("perform", console.get(ban).form("for", "1h")).text())
                .contains("Done.");
        // Both keys still have their token outside the plan.
        assertThat(send(1, "/", KEY)).isEqualTo(429);
        assertThat(send(1, "/", SIBLING)).isEqualTo(200);
        assertThat(console.await("limit?name=api:pro", "manual").text()).containsPattern("banned 37");
    }

    @Test
    void aCustomersUsageIsLookedUpWithoutShowingTheKey() throws Exception {
        assertThat(send(13, "/metered", KEY)).isEqualTo(429);
        console.await("overview", "Quota monthly rejects key sk_l...");

        Page usage = console.post(
                "usage", console.await("limit?name=monthly", "at its limit").form("key", KEY));

        assertThat(usage.text()).contains("Used in this period 3", "3 of 3");
        assertThat(usage.html()).doesNotContain(KEY);
        assertThat(console.post("usage", usage.form("key", SIBLING)).text()).contains("0 of 9");
        assertThat(console.post("usage", usage.form("key", "a\nb")).text()).contains("one value for each of");
        assertThat(console.get("usage?name=monthly&key=" + KEY).status()).isNotEqualTo(200);
    }

    @Test
    void aRouteShowsItsAuthenticationLimitsAndTlsButNoSecret() throws Exception {
        console.await("certificates", "valid");
        Page route = console.await("route?host=shop.test&name=orders", "status 404");

        assertThat(route.text())
                .contains(
                        "staff or (partners and claim scope has orders)",
                        "Bearer tokens of https://id.test for api",
                        "allow 10.0.0.0/8, 2001:db8::/32 Other clients are denied",
                        "3/month, by header:x-key",
                        "redirects to HTTPS",
                        "managed, from issuer local; expires in",
                        "Client certificates Not requested");
        assertThat(route.links()).contains("limit?name=api", "limit?name=monthly", "authenticator?name=partners");
        assertThat(console.await("host?name=*", "locked").text())
                .contains("/locked protected auth staff", "/metered public 1 limit");

        Page overview = console.await("overview", "Authenticator partners cannot fetch its keys");
        assertThat(overview.text()).contains("127.0.0.1:" + provider.port() + "/k?***: status 404");
        assertThat(route.html()
                        + overview.html()
                        + console.await("authenticator?name=partners", "orders").html())
                .doesNotContain(SECRET, SIBLING);
    }

    @Test
    void theOverviewNamesTheReasonOfARoutesRejections() throws Exception {
        Await.until(
                ConsoleFleet.TIMEOUT,
                () -> "the rejections on the overview",
                () -> send(20, "/locked", KEY) == 401
                        && console.get("overview").text().contains("mostly with 401 auth-required"));
    }
}
