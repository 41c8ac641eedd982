package io.headgate.auth.basic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.base.task.FairQueue;
import io.headgate.configuration.auth.BasicAuthConfig;
import io.headgate.configuration.auth.PasswordHash;
import io.headgate.configuration.auth.PasswordHash.Scheme;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class BasicAuthenticatorTest {
    private static final int MAX_QUEUED = 2;

    /** From libxcrypt, for 72 times {@code a}. */
    private static final String LONG_BCRYPT = "$2b$04$abcdefghijklmnopqrstuuBzzIgyKkz7xMWYSzkIjUSnxEQFQ0WNe";

    private final Queue<Runnable> queue = new ArrayDeque<>();
    private Instant now = Instant.EPOCH;
    private BasicAuthenticator authenticator =
            authenticator(Map.of("ada", new PasswordHash(Scheme.PLAIN, "{PLAIN}pw")));

    private BasicAuthenticator authenticator(Map<String, PasswordHash> users) {
        var config = new BasicAuthConfig("staff", Path.of("users"), users, "Staff", null, false);
        return new BasicAuthenticator(
                config, () -> now, new HashingPool(queue::add, new FairQueue(MAX_QUEUED, 3 * MAX_QUEUED)));
    }

    private AuthDecision check(String credentials) {
        return check(credentials, "192.0.2.1");
    }

    private AuthDecision check(String credentials, String client) {
        return authenticator.check(
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)),
                InetAddress.ofLiteral(client).getAddress());
    }

    /** Runs the queued tasks, and returns the result of a decision that must be pending. */
    private AuthDecision await(AuthDecision pending) {
        while (!queue.isEmpty()) {
            queue.remove().run();
        }
        return ((AuthDecision.Pending) pending).decision().toCompletableFuture().resultNow();
    }

    @Test
    void equalRequestsShareOneComputationAndLaterOnesNeedNone() {
        AuthDecision first = check("ada:pw");
        AuthDecision second = check("ada:pw");

        assertThat(queue).hasSize(1);
        assertThat(await(first)).isInstanceOf(AuthDecision.Allow.class).isSameAs(await(second));
        assertThat(check("ada:pw")).isInstanceOf(AuthDecision.Allow.class);
    }

    @Test
    void aWrongPasswordNeitherUsesNorEvictsTheCachedOne() {
        await(check("ada:pw"));

        assertThat(await(check("ada:other"))).isInstanceOf(AuthDecision.Deny.class);
        assertThat(await(check("ada:other"))).isInstanceOf(AuthDecision.Deny.class);
        assertThat(check("ada:pw")).isInstanceOf(AuthDecision.Allow.class);
    }

    @Test
    void anUnknownUserIsHashedTooAndFailsWithTheDecoysPassword() {
        assertThat(await(check("eve:pw"))).isEqualTo(await(check("ada:other")));
    }

    @Test
    void aFullQueueRejectsOnlyNewCredentials() {
        await(check("ada:pw"));
        AuthDecision queued = check("eve:1");
        check("eve:2");

        assertThat(check("eve:3")).isEqualTo(AuthDecision.OVERLOADED);
        assertThat(check("ada:pw")).isInstanceOf(AuthDecision.Allow.class);
        await(queued);
        assertThat(await(check("eve:3"))).isInstanceOf(AuthDecision.Deny.class);
    }

    @Test
    void aFloodFromOneAddressDelaysTheLoginFromAnotherByOneHash() {
        check("eve:1");
        check("eve:2");
        assertThat(check("eve:3")).isEqualTo(AuthDecision.OVERLOADED);

        var login = (AuthDecision.Pending) check("ada:pw", "192.0.2.2");
        queue.remove().run();
        queue.remove().run();

        assertThat(login.decision().toCompletableFuture())
                .isCompletedWithValueMatching(AuthDecision.Allow.class::isInstance);
    }

    @Test
    void anIpv6NetworkCountsAsOneClient() {
        check("eve:1", "2001:db8::1");
        check("eve:2", "2001:db8::2");

        assertThat(check("eve:3", "2001:db8::3")).isEqualTo(AuthDecision.OVERLOADED);
        assertThat(check("eve:3", "2001:db8:0:1::3")).isInstanceOf(AuthDecision.Pending.class);
    }

    @Test
    void theQueueOfAllAddressesIsBounded() {
        for (int i = 0; i < 3 * MAX_QUEUED; i++) {
            assertThat(check("eve:" + i, "192.0.2." + i)).isInstanceOf(AuthDecision.Pending.class);
        }

        assertThat(check("ada:pw", "192.0.2.100")).isEqualTo(AuthDecision.OVERLOADED);
    }

    @Test
    void aRequestThatHasWaitedTooLongIsNotHashed() {
        AuthDecision pending = check("ada:pw");
        now = now.plus(HashingPool.MAX_WAIT).plusMillis(1);

        assertThat(await(pending)).isEqualTo(AuthDecision.OVERLOADED);
    }

    @Test
    void bcryptReads72BytesOfThePasswordWhateverTheLengthOfTheName() {
        String user = "u".repeat(80);
        authenticator = authenticator(Map.of(user, new PasswordHash(Scheme.BCRYPT, LONG_BCRYPT)));

        assertThat(await(check(user + ":" + "a".repeat(72)))).isInstanceOf(AuthDecision.Allow.class);
        assertThat(await(check(user + ":" + "a".repeat(71)))).isInstanceOf(AuthDecision.Deny.class);
        assertThat(await(check(user + ":" + "a".repeat(72) + "b"))).isInstanceOf(AuthDecision.Allow.class);
        assertThat(check(user + ":" + "a".repeat(257))).isInstanceOf(AuthDecision.Deny.class);
    }

    @Test
    void malformedUtf8IsNotTheReplacementCharacter() {
        authenticator = authenticator(Map.of("\uFFFD", new PasswordHash(Scheme.PLAIN, "{PLAIN}pw")));
        String header = "Basic " + Base64.getEncoder().encodeToString("\u00ff:pw".getBytes(ISO_8859_1));

        assertThat(await(authenticator.check(header, new byte[4]))).isInstanceOf(AuthDecision.Deny.class);
    }

    @Test
    void aFileWithoutUsersRejectsEveryClientAndIsAProblem() {
        authenticator = authenticator(Map.of());

        assertThat(check("ada:pw")).isInstanceOf(AuthDecision.Deny.class);
        assertThat(authenticator.problem()).contains("has no users");
    }
}
