package io.headgate.auth.jwt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.auth.AuthTestbed;
import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.AuthServices;
import io.headgate.configuration.auth.JwtConfig;
import io.headgate.configuration.auth.ProviderTrust;
import io.headgate.http.HeadLimits;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the keys of a provider through rotations and outages, with a clock that the test advances. */
@Tag("slow")
final class KeyRotationTest {
    @TempDir
    static Path directory;

    private static OpenSslSigner first;
    private static OpenSslSigner second;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.ofEpochSecond(1_000));
    private final AuthServices services = AuthTestbed.services(now::get);
    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);
    private VerifiedTokenCache cache = new VerifiedTokenCache(Runnable::run, shared, /* maxBytes= */ 8_000);
    private final MockKeyProvider provider;
    private final JwtAuthenticator authenticator;
    private final ProviderKeys keys;

    KeyRotationTest() throws IOException {
        provider = new MockKeyProvider();
        keys = new ProviderKeys(
                "api",
                new TokenIssuer(provider.url(), ProviderTrust.DEFAULT),
                /* jwks= */ null,
                new ProviderClient(List.of(), OutboundProxySource.NONE),
                services);
        var config = new JwtConfig(
                "api",
                provider.url(),
                ProviderTrust.DEFAULT,
                List.of("api"),
                new JwtConfig.KeySource.Provider(/* jwks= */ null, List.of()),
                JwtConfig.PUBLIC_KEY_ALGORITHMS,
                JwtConfig.TokenSource.AUTHORIZATION,
                "sub",
                Duration.ZERO,
                Map.of(),
                /* keepToken= */ true);
        authenticator = new JwtAuthenticator(config, services);
    }

    @BeforeAll
    static void generateKeys() throws Exception {
        first = OpenSslSigner.rsa(directory, 2_048);
        second = OpenSslSigner.rsa(directory, 2_048);
    }

    @AfterEach
    void stop() {
        authenticator.close();
        keys.close();
        provider.close();
    }

    private void advance(Duration time) {
        now.updateAndGet(instant -> instant.plus(time));
    }

    private String token(OpenSslSigner signer, String id, String user) throws Exception {
        return signer.sign(
                "{'alg':'RS256','kid':'" + id + "'}",
                "{'iss':'%s','aud':'api','exp':99999,'sub':'%s'}".formatted(provider.url(), user));
    }

    private AuthDecision begin(String token) {
        byte[] bytes =
                ("GET / HTTP/1.1\r\nhost: a\r\nauthorization: Bearer " + token + "\r\n\r\n").getBytes(ISO_8859_1);
        var head = new RequestHead(HeadLimits.DEFAULT);
        assertThat(head.parse(bytes, 0, bytes.length)).isEqualTo(bytes.length);
        return authenticator.check(head, cache);
    }

    private static String outcome(AuthDecision decision) {
        return switch (decision) {
            case AuthDecision.Allow allow -> allow.user().name();
            case AuthDecision.Deny deny -> deny.response().reason();
            case AuthDecision.Fail fail -> fail.response().reason();
            case AuthDecision.Respond respond -> respond.response().reason();
            case AuthDecision.Pending pending ->
                outcome(pending.decision().toCompletableFuture().join());
        };
    }

    private String check(String token) {
        return outcome(begin(token));
    }

    @Test
    void aProviderThatIsDownShowsInTheStateOfTheRefreshTask() throws Exception {
        URI closed = URI.create("http://127.0.0.1:" + FreePorts.next() + "/keys");
        var issuer = new TokenIssuer(provider.url(), ProviderTrust.DEFAULT);
        try (var down = new ProviderKeys(
                "down", issuer, closed, new ProviderClient(List.of(), OutboundProxySource.NONE), services)) {
            down.start();
            Await.until(
                    "the failure",
                    () -> services.tasks().status().stream()
                            .anyMatch(task -> task.isFailing()
                                    && String.valueOf(task.lastError()).contains(closed.toString())));
        }
    }

    @Test
    void aNewKeyIsFetchedOnDemandAndARemovedOneInvalidatesCachedTokens() throws Exception {
        String old = token(first, "1", "ada");
        String fresh = token(second, "2", "bob");
        provider.publish(first.rsaJwk("1"));
        assertThat(check(old)).isEqualTo("ada");
        assertThat(begin(old)).isSameAs(begin(old));

        provider.publish(second.rsaJwk("2"));
        assertThat(check(fresh)).isEqualTo("auth-invalid");
        advance(ProviderKeys.MIN_INTERVAL);

        assertThat(check(fresh)).isEqualTo("bob");
        assertThat(check(old)).isEqualTo("auth-invalid");
        assertThat(provider.fetches()).isEqualTo(2);
    }

    @Test
    void aFloodOfUnknownKeysCausesOneFetchPerIntervalAndDoesNotDelayValidTokens() throws Exception {
        String valid = token(first, "1", "ada");
        provider.publish(first.rsaJwk("1"));
        assertThat(check(valid)).isEqualTo("ada");
        advance(ProviderKeys.MIN_INTERVAL);
        provider.hold();

        List<AuthDecision> waiting = new ArrayList<>();
        for (int i = 0; i < JwtAuthenticator.MAX_WAITING_REQUESTS; i++) {
            waiting.add(begin(withUnknownKey(i)));
        }
        assertThat(check(withUnknownKey(-1))).isEqualTo("auth-overloaded");
        AuthDecision allowed = begin(valid);
        assertThat(allowed).isInstanceOf(AuthDecision.Allow.class);
        provider.release();

        assertThat(waiting).allMatch(decision -> outcome(decision).equals("auth-invalid"));
        assertThat(begin(withUnknownKey(-2))).isInstanceOf(AuthDecision.Deny.class);
        assertThat(provider.fetches()).isEqualTo(2);
        assertThat(begin(valid)).as("cached, since the keys are unchanged").isSameAs(allowed);
        advance(ProviderKeys.MIN_INTERVAL);
        assertThat(check(withUnknownKey(-3))).isEqualTo("auth-invalid");
        assertThat(provider.fetches()).isEqualTo(3);
    }

    private static String withUnknownKey(int number) {
        return OpenSslSigner.signingInput("{'alg':'RS256','kid':'k" + number + "'}", "{}") + ".AAAA";
    }

    @Test
    void withoutKeysRequestsFailUntilTheProviderResponds() throws Exception {
        String token = token(first, "1", "ada");
        assertThat(check(token)).isEqualTo("auth-unavailable");
        assertThat(authenticator.problem()).contains("/keys: status 503", "Nobody can authenticate");

        provider.publish(first.rsaJwk("1"));
        advance(ProviderKeys.MIN_INTERVAL);

        assertThat(check(token)).isEqualTo("ada");
        assertThat(authenticator.problem()).isNull();
    }

    @Test
    void theCacheEvictsTheLeastRecentlyUsedTokens() throws Exception {
        provider.publish(first.rsaJwk("1"));
        String busy = token(first, "1", "busy");
        String idle = token(first, "1", "idle");
        assertThat(check(busy)).isEqualTo("busy");
        AuthDecision ofBusy = begin(busy);
        AuthDecision ofIdle = begin(idle);

        for (int i = 0; i < 8; i++) {
            assertThat(check(token(first, "1", "user" + i))).isEqualTo("user" + i);
            assertThat(begin(busy)).isSameAs(ofBusy);
        }
        assertThat(begin(idle)).isNotSameAs(ofIdle);
    }

    @Test
    void busyWorkersEvictTheTokensOfAnIdleOne() throws Exception {
        provider.publish(first.rsaJwk("1"));
        String idle = token(first, "1", "idle");
        assertThat(check(idle)).isEqualTo("idle");
        AuthDecision ofIdle = begin(idle);
        VerifiedTokenCache ofIdleWorker = cache;
        advance(Duration.ofSeconds(1));
        for (int worker = 0; worker < 8; worker++) {
            cache = new VerifiedTokenCache(Runnable::run, shared, /* maxBytes= */ 8_000);
            assertThat(check(idle)).isEqualTo("idle");
        }
        cache = ofIdleWorker;
        assertThat(begin(idle)).isNotSameAs(ofIdle);
    }

    @Test
    void keysAreRefreshedPeriodicallyAndKeptDuringAnOutage() throws Exception {
        provider.publish(first.rsaJwk("1"));
        keys.refreshIfDue().join();
        VerificationKeys before = Objects.requireNonNull(keys.current());
        advance(ProviderKeys.REFRESH_INTERVAL.minusSeconds(1));
        keys.refreshIfDue().join();
        assertThat(provider.fetches()).isEqualTo(1);

        for (String body : List.of("<html>", "{}", "null", " ".repeat(ProviderClient.MAX_RESPONSE_BYTES + 1))) {
            provider.respond(200, body);
            advance(ProviderKeys.MIN_INTERVAL);
            keys.refreshIfDue().join();
            assertThat(keys.current()).isSameAs(before);
            assertThat(keys.problem()).contains("The last keys stay in use");
        }
        assertThat(keys.problem()).contains("too large");

        provider.publish(second.rsaJwk("1"));
        advance(ProviderKeys.MIN_INTERVAL);
        keys.refreshIfDue().join();
        assertThat(keys.current()).isNotEqualTo(before);
        assertThat(keys.problem()).isNull();
    }

    @Test
    void weakSecretAndEncryptionKeysOfAProviderAreIgnored() throws Exception {
        provider.publish(
                OpenSslSigner.rsa(directory, 1_024).rsaJwk("weak"),
                first.rsaJwk("1").replace("{", "{\"use\":\"enc\","),
                OpenSslSigner.json("{'kty':'oct','k':'AAAA'},{'kty':'RSA'},{'kty':'future'}"));

        assertThat(check(token(first, "1", "ada"))).isEqualTo("auth-invalid");
        assertThat(authenticator.problem()).contains("no usable signing key");
    }

    @Test
    void aDiscoveryDocumentOfAnotherIssuerIsRejected() throws Exception {
        provider.publish(first.rsaJwk("1"));
        provider.discovery("{'issuer':'other','jwks_uri':'" + provider.url() + "/keys'}");

        assertThat(check(token(first, "1", "ada"))).isEqualTo("auth-unavailable");
        assertThat(authenticator.problem()).contains("the issuer is other");
        assertThat(provider.fetches()).isZero();
    }

    @Test
    void theClientFollowsNoRedirectAndGivesUpOnASilentProvider() throws Exception {
        URI url = URI.create(provider.url() + "/keys");
        provider.respond(302, "");
        assertThat(new ProviderClient(List.of(), OutboundProxySource.NONE)
                        .get(url)
                        .status())
                .isEqualTo(302);
        assertThat(provider.fetches()).isEqualTo(1);

        provider.hold();
        assertThatIOException()
                .isThrownBy(
                        () -> new ProviderClient(List.of(), Duration.ofMillis(50), OutboundProxySource.NONE).get(url))
                .withMessageEndingWith("timed out");
    }

    @Test
    void onlyHttpsAndLoopbackUrlsAreSecure() {
        for (String url : List.of("http://login.example/keys", "file:///keys", "/keys", "http://127.0.0.1.example/")) {
            assertThatIOException().isThrownBy(() -> ProviderClient.secureUrl(url));
        }
    }
}
