package io.headgate.proxy.exchange;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.CookieSecret;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestCertificate;
import io.headgate.proxy.upstream.Pool;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests cookie-based session persistence (sticky sessions), which keeps a client on its endpoint. */
class PersistenceTest {
    private static final byte[] SECRET = "a secret of at least 32 bytes, as it has to be".getBytes(US_ASCII);
    private static final List<CookieSecret> SECRETS = List.of(CookieSecret.lasting(SECRET));
    private static final Pool.Persistence COOKIE = signedCookie(/* ttl= */ null, () -> SECRETS);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(2);

    private ScriptedEndpoint one;
    private ScriptedEndpoint two;
    private ScriptedEndpoint three;

    @BeforeEach
    void start() throws Exception {
        one = ScriptedEndpoint.saying("one");
        two = ScriptedEndpoint.saying("two");
        three = ScriptedEndpoint.saying("three");
    }

    @AfterEach
    void stop() {
        List.of(one, two, three).forEach(ScriptedEndpoint::close);
    }

    @Test
    void aClientThatBringsItsCookieStaysWithItsEndpoint() throws Exception {
        proxy.serve(SnapshotBuilder.to(one, two, three).persistence(COOKIE));
        Set<String> met = new HashSet<>();
        for (int client = 0; client < 6; client++) {
            RawHttp1Connection.Message first = proxy.get("/");
            met.add(first.body());
            for (int i = 0; i < 5; i++) {
                RawHttp1Connection.Message next = get(cookie(first));
                assertThat(next.body()).isEqualTo(first.body());
                assertThat(next.field("set-cookie")).as("it has one").isEmpty();
            }
        }
        assertThat(met).hasSizeGreaterThan(1);
    }

    @Test
    void aDrainingEndpointKeepsItsClientsAndGetsNoOthers() throws Exception {
        proxy.serve(SnapshotBuilder.to(one, two).persistence(COOKIE));
        String cookie = cookieFor("one");
        proxy.serve(SnapshotBuilder.to(two)
                .endpoint(one.address(), /* draining= */ true)
                .persistence(COOKIE));
        for (int i = 0; i < 10; i++) {
            assertThat(get(cookie).body()).isEqualTo("one");
            assertThat(proxy.get("/").body()).isEqualTo("two");
        }
    }

    @Test
    void aForgedOrForeignCookieIsIgnoredAndReplaced() throws Exception {
        proxy.serve(SnapshotBuilder.to(one, two, three).persistence(COOKIE));
        String genuine = cookieFor("one");
        char last = genuine.charAt(genuine.length() - 1);
        String forged = genuine.substring(0, genuine.length() - 1) + (last == 'A' ? 'B' : 'A');
        for (String cookie : List.of(forged, "hg=", "hg=x", "hg=" + "A".repeat(40), "other=" + genuine.substring(3))) {
            Set<String> met = new HashSet<>();
            for (int i = 0; i < 12; i++) {
                RawHttp1Connection.Message response = get(cookie);
                met.add(response.body());
                assertThat(response.field("set-cookie")).as(cookie).isPresent();
            }
            assertThat(met).as(cookie).hasSizeGreaterThan(1);
        }
    }

    @Test
    void aClientWhoseEndpointIsGoneGetsAnotherAndAnotherCookie() throws Exception {
        proxy.serve(SnapshotBuilder.to(one, two).persistence(COOKIE));
        String cookie = cookieFor("one");
        proxy.serve(SnapshotBuilder.to(two, three).persistence(COOKIE));
        RawHttp1Connection.Message moved = get(cookie);
        assertThat(moved.body()).isIn("two", "three");
        assertThat(get(cookie(moved)).body()).isEqualTo(moved.body());
    }

    @Test
    void aCookieNamesTheEndpointThatAnsweredEvenWhenOthersCameBeforeItMeanwhile() throws Exception {
        CountDownLatch swapped = new CountDownLatch(1);
        try (ScriptedEndpoint slow = new ScriptedEndpoint((self, wire) -> {
                    while (true) {
                        self.receive(wire);
                        swapped.await();
                        wire.send(ScriptedEndpoint.ok("slow"));
                    }
                });
                RawHttp1Connection client = proxy.serve(SnapshotBuilder.to(slow).persistence(COOKIE))
                        .connect()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            slow.awaitRequest();
            proxy.serve(SnapshotBuilder.to(one, two, slow).persistence(COOKIE));
            swapped.countDown();
            RawHttp1Connection.Message first = client.read();
            assertThat(first.body()).isEqualTo("slow");
            assertThat(get(cookie(first)).body()).isEqualTo("slow");
        }
    }

    /** As nodes change it: known first, then used, then gone. */
    @Test
    void aClientKeepsItsEndpointWhileTheSecretChangesAndGetsACookieUnderTheNewOne() throws Exception {
        CookieSecret old = CookieSecret.lasting(SECRET);
        CookieSecret next = CookieSecret.lasting("another one, which has at least 32 bytes, too".getBytes(US_ASCII));
        var secrets = new AtomicReference<>(List.of(old));
        proxy.serve(SnapshotBuilder.to(one, two, three).persistence(signedCookie(/* ttl= */ null, secrets::get)));
        String cookie = cookieFor("two");
        secrets.set(List.of(old, next));
        assertThat(get(cookie).field("set-cookie")).as("it has one").isEmpty();
        secrets.set(List.of(next, old));
        RawHttp1Connection.Message renewed = get(cookie);
        assertThat(renewed.body()).isEqualTo("two");
        assertThat(get(cookie).body()).as("who did not take the new one").isEqualTo("two");
        String newer = cookie(renewed);
        secrets.set(List.of(next));
        for (int i = 0; i < 10; i++) {
            assertThat(get(newer).body()).isEqualTo("two");
        }
        assertThat(get(newer).field("set-cookie")).isEmpty();
        assertThat(get(cookie).field("set-cookie")).as("the old one is gone").isPresent();
        secrets.set(List.of(next, new CookieSecret(SECRET, 1)));
        assertThat(get(cookie).field("set-cookie")).as("its time is over").isPresent();
    }

    @Test
    void theCookieSaysWhatABrowserMayDoWithIt() throws Exception {
        proxy.serve(SnapshotBuilder.to(one).persistence(COOKIE));
        assertThat(proxy.get("/").field("set-cookie"))
                .hasValueSatisfying(value -> assertThat(value).endsWith("; Path=/; HttpOnly; SameSite=Lax"));
        TestCertificate certificate = TestCertificate.of("localhost", "127.0.0.1");
        proxy.serve(SnapshotBuilder.to(one)
                .persistence(signedCookie(Duration.ofHours(1), () -> SECRETS))
                .tls(certificate.server()));
        var address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
        try (RawHttp1Connection client = new RawHttp1Connection(TestCertificate.trusting(certificate)
                .getSocketFactory()
                .createSocket(address.getAddress(), address.getPort()))) {
            assertThat(client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").read().field("set-cookie"))
                    .hasValueSatisfying(value ->
                            assertThat(value).endsWith("; Path=/; HttpOnly; SameSite=Lax; Secure; Max-Age=3600"));
        }
    }

    private static Pool.Persistence signedCookie(@Nullable Duration ttl, Supplier<List<CookieSecret>> secrets) {
        return new Pool.Persistence.SignedCookie(
                "hg", ttl, secrets, "; Path=/; HttpOnly; SameSite=Lax", /* alwaysSecure= */ false);
    }

    private RawHttp1Connection.Message get(String cookie) throws Exception {
        return proxy.exchange("GET / HTTP/1.1\r\nHost: a\r\nCookie: a=b; " + cookie + "; c=d\r\n\r\n");
    }

    private String cookieFor(String endpoint) throws Exception {
        for (int i = 0; i < 50; i++) {
            RawHttp1Connection.Message response = proxy.get("/");
            if (response.body().equals(endpoint)) {
                return cookie(response);
            }
        }
        throw new AssertionError("50 requests never met " + endpoint);
    }

    private static String cookie(RawHttp1Connection.Message response) {
        return response.field("set-cookie").orElseThrow().split(";", 2)[0];
    }
}
