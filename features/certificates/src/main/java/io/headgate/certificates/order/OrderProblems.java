package io.headgate.certificates.order;

import io.headgate.base.ErrorText;
import io.headgate.certificates.ca.CaProblem;
import io.headgate.certificates.model.Challenge;
import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.configuration.model.ChallengeType;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The messages and advice for failures that the CA does not report itself. */
final class OrderProblems {
    private static final int MAX_NAMED_NODES = 10;

    private OrderProblems() {}

    static CaProblem interrupted() {
        return problem(
                CaProblem.Kind.UNAVAILABLE,
                "the ordering node stopped before it had stored the order's URL",
                "A new order is placed automatically.");
    }

    static CaProblem awaitingHandshake() {
        return problem(
                CaProblem.Kind.UNAVAILABLE,
                "no client has requested this on-demand name recently",
                "Its next handshake starts an order.");
    }

    static CaProblem nodesBehind(List<String> nodes, Duration timeout) {
        String named = String.join(", ", nodes.subList(0, Math.min(nodes.size(), MAX_NAMED_NODES)));
        String others = nodes.size() > MAX_NAMED_NODES ? " and " + (nodes.size() - MAX_NAMED_NODES) + " more" : "";
        return problem(
                CaProblem.Kind.UNAVAILABLE,
                "these nodes did not confirm the challenge within " + timeout.toSeconds() + "s: " + named + others,
                "The CA may contact any node. Check that each one reaches the store, runs a release with automatic"
                        + " certificates and has node.sealing-keys, or stop it.");
    }

    static CaProblem noChallenge(ManagedName managed, List<Challenge> offered) {
        return problem(
                CaProblem.Kind.REJECTED,
                "the CA offers " + words(offered.stream().map(Challenge::type).toList())
                        + ", but this configuration answers " + words(managed.challenges()),
                managed.name().startsWith("*.")
                        ? "A wildcard needs dns-01. Serve the name's zone from Headgate, or set dns.delegated-to or"
                                + " dns.command in the issuer."
                        : "Add one of the offered types to the issuer's challenges. http-01 needs an http listener,"
                                + " and tls-alpn-01 an https listener.");
    }

    static CaProblem hookFailed(IOException cause) {
        return problem(
                CaProblem.Kind.VALIDATION_FAILED,
                "the DNS command failed: " + ErrorText.of(cause),
                "Run the issuer's dns.command by hand, as the user that runs Headgate.");
    }

    static CaProblem allowCheckFailed(IOException cause) {
        return problem(
                CaProblem.Kind.UNAVAILABLE,
                "the allow check failed: " + ErrorText.of(cause),
                "Check the service at the host's on-demand.ask URL. The name is renewed only while it is allowed.");
    }

    static CaProblem slowValidation(Duration timeout) {
        return problem(
                CaProblem.Kind.VALIDATION_FAILED,
                "the CA has not finished the validation within " + timeout.toMinutes() + " minutes",
                "The order is retried automatically. If this continues, check the CA's status.");
    }

    static CaProblem deferredValidation(ChallengeType challenge, Instant until) {
        return problem(
                CaProblem.Kind.VALIDATION_FAILED,
                challenge.word() + " has not succeeded, and the CA has deferred it until "
                        + until.truncatedTo(ChronoUnit.SECONDS) + " without a reason",
                "Check the name's DNS records, and that the CA can reach Headgate. A new order is placed"
                        + " automatically.");
    }

    static CaProblem slowIssuance(Duration timeout) {
        return problem(
                CaProblem.Kind.UNAVAILABLE,
                "the CA has not finished processing the order within " + timeout.toMinutes() + " minutes",
                "Headgate keeps polling it. To place a new order instead, run headgate certs renew.");
    }

    static CaProblem foreignKey() {
        return problem(
                CaProblem.Kind.REJECTED,
                "the order was finalized with a key that is not stored",
                "A new order is placed automatically. Check that no other program uses this account.");
    }

    static CaProblem alreadyExpired(IssuedCertificate issued) {
        return problem(
                CaProblem.Kind.REJECTED,
                "the new certificate expired at " + issued.notAfter(),
                "Check the clocks of this node and of the CA.");
    }

    private static String words(List<ChallengeType> types) {
        return types.isEmpty()
                ? "no challenge"
                : String.join(", ", types.stream().map(ChallengeType::word).toList());
    }

    private static CaProblem problem(CaProblem.Kind kind, String message, String advice) {
        return new CaProblem(kind, message, advice, /* retryAfter= */ null);
    }
}
