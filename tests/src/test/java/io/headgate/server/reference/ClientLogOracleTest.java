package io.headgate.server.reference;

import static io.headgate.server.reference.ClientRequest.RESOLVING;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pki.CertificateIssuer;
import io.headgate.server.reference.ClientLogOracle.Disaster;
import io.headgate.server.reference.ClientRequest.Kind;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientLogOracleTest {
    private static final List<Disaster> EAST_LOST = List.of(
            new Disaster("east", /* replicatedMillis= */ 1000, Set.of("replicated"), /* promotedMillis= */ 2000));

    private static ClientRequest write(String id, long sentMillis, int status, String site) {
        return new ClientRequest(RESOLVING, Kind.WRITE, id, sentMillis, sentMillis + 10, status, site);
    }

    private static ClientRequest event(String client, long sentMillis, int status) {
        return new ClientRequest(client, Kind.EVENT, "e" + sentMillis, sentMillis, sentMillis + 10, status, "");
    }

    private static ClientLogOracle oracle(ClientRequest... log) {
        return new ClientLogOracle(List.of(log));
    }

    @Test
    void onlyAcknowledgedWritesHaveToExist() {
        var oracle = oracle(write("a", 0, 200, "east"), write("b", 1, 503, ""), write("c", 2, 0, ""));

        assertThat(oracle.violations(Set.of("a", "c"), Set.of(), List.of())).isEmpty();
        assertThat(oracle.violations(Set.of("c"), Set.of(), List.of())).containsExactly("lost writes: 1, from a to a");
    }

    @Test
    void duringAMoveOnlyTheProxyAndTheOldWriterMayFailAWrite() {
        var oracle = oracle(
                write("earlier", 0, 500, "west"),
                write("fenced", 10, 500, "east"),
                write("rejected", 11, 503, ""),
                write("read-only", 12, 500, "west"),
                write("stored", 13, 200, "west"));

        assertThat(oracle.prematureWrites("west", 10).orElseThrow()).endsWith(": 1, from read-only to read-only");
    }

    @Test
    void aDisasterMayLoseUnreplicatedWritesOfTheLostSiteUntilThePromotion() {
        var oracle = oracle(write("first", 990, 200, "east"), write("last", 1999, 200, "east"));

        assertThat(oracle.violations(Set.of(), Set.of(), EAST_LOST)).isEmpty();
    }

    @Test
    void aDisasterExcusesNoOtherLoss() {
        var oracle = oracle(
                write("earlier", 989, 200, "east"),
                write("replicated", 1500, 200, "east"),
                write("survivor", 1999, 200, "west"),
                write("after-promotion", 2000, 200, "east"),
                event("east", 1500, 202));

        assertThat(oracle.violations(Set.of(), Set.of(), EAST_LOST))
                .containsExactly(
                        "lost writes: 4, from earlier to after-promotion", "lost events: 1, from e1500 to e1500");
    }

    @Test
    void everyRejectionByALimitAndEveryInvalidCertificateIsAViolation() {
        var oracle =
                oracle(event("east", 1, 202), event("east", 2, 429), event("west", 3, ClientRequest.BAD_CERTIFICATE));

        assertThat(oracle.violations(Set.of(), Set.of("e1"), List.of()))
                .containsExactly("429s below the limit: 1, from e2 to e2", "invalid certificates: 1, from e3 to e3");
    }

    @Test
    void aServedCertificateMustBeValidAtTheTrueTimeForItsHostAndFromTheTrustedRoot() throws GeneralSecurityException {
        Instant issued = Instant.parse("2030-01-10T00:00:00Z");
        Duration week = Duration.ofDays(7);
        var trusted = CertificateIssuer.create("root", issued.minus(week), week.multipliedBy(3));
        var namesake = CertificateIssuer.create("root", issued.minus(week), week.multipliedBy(3));
        List<X509Certificate> chain =
                List.of(trusted.issue("shop", List.of("shop"), issued, week).leaf());
        List<X509Certificate> foreign =
                List.of(namesake.issue("shop", List.of("shop"), issued, week).leaf());

        List<String> violations = ClientLogOracle.invalidCertificates(
                List.of(
                        new ServedCertificate("valid", "shop", issued, chain),
                        new ServedCertificate("early", "shop", issued.minusSeconds(2), chain),
                        new ServedCertificate("early", "shop", issued.minusSeconds(1), chain),
                        new ServedCertificate("late", "shop", issued.plus(week).plusSeconds(1), chain),
                        new ServedCertificate("misnamed", "events", issued, chain),
                        new ServedCertificate("untrusted", "shop", issued, foreign)),
                trusted.own().leaf());

        assertThat(violations)
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly("early", "late", "misnamed", "untrusted");
        assertThat(violations.getFirst()).endsWith(": 2, from 2030-01-09T23:59:58Z to 2030-01-09T23:59:59Z");
    }

    @Test
    void anOutageLastsFromAFailedRequestToTheNextSuccessWithinThePeriod() {
        var oracle = oracle(
                event(RESOLVING, 100, 0),
                event(RESOLVING, 200, 503),
                event("west", 250, 202),
                event(RESOLVING, 400, 202),
                write("w", 500, 0, ""),
                event(RESOLVING, 900, 0));

        assertThat(oracle.outageMillis(Kind.EVENT, 0, 1000)).isEqualTo(300 + 100);
        assertThat(oracle.outageMillis(Kind.EVENT, 150, 300)).isEqualTo(150);
        assertThat(oracle.outageMillis(Kind.EVENT, 400, 900)).isZero();
    }

    @Test
    void recoveryNeedsThreeConsecutiveNewSuccesses() {
        var served = oracle(event("east", 1, 0), event("east", 2, 202), event("east", 3, 202), event("east", 4, 202));
        var flapping = oracle(event("east", 1, 202), event("east", 2, 0), event("east", 3, 202), event("east", 4, 202));

        assertThat(served.isServed("east", Kind.EVENT, 2)).isTrue();
        assertThat(served.isServed("east", Kind.EVENT, 3)).isFalse();
        assertThat(served.isServed("west", Kind.EVENT, 0)).isFalse();
        assertThat(flapping.isServed("east", Kind.EVENT, 0)).isFalse();
    }

    @Test
    void onlyAnEventCommittedThroughASiteShowsThatItReachedAQuorum() {
        var oracle = oracle(event("east", 90, 202), event("east", 300, 503), event("east", 790, 202));

        assertThat(oracle.longestWithoutQuorumMillis("east", 0, 1000)).isEqualTo(700);
        assertThat(oracle.longestWithoutQuorumMillis("west", 0, 1000)).isEqualTo(1000);
    }
}
