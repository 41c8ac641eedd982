package io.headgate.certificates.acme;

import io.headgate.apiclient.HttpCallException;
import io.headgate.base.ErrorText;
import io.headgate.certificates.ca.CaProblem;
import io.headgate.certificates.ca.CaProblem.Kind;
import io.headgate.configuration.model.ChallengeType;
import io.headgate.configuration.model.IssuerConfig;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeNotSupportedException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.JSON;

/**
 * Explains the failures of one issuer to an operator. Immutable.
 *
 * <p>CAs use the error types of RFC 8555, section 6.7, loosely: a name that does not resolve is {@code dns} at Let's
 * Encrypt, and {@code connection} or {@code malformed} at Pebble. So phrases of the detail also select the advice, and
 * the message always quotes the CA.
 */
final class AcmeProblems {
    private static final String TYPE_PREFIX = "urn:ietf:params:acme:error:";
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int FIRST_SERVER_ERROR = 500;

    /** An error as the CA reported it, with its type stripped of the prefix and its text made safe. */
    record Reported(String type, String detail) {
        /** Takes the first subproblem if there is one, because an order has one name. */
        static Reported of(Problem problem) {
            Problem specific = problem.getSubProblems().stream().findFirst().orElse(problem);
            String type = specific.asJSON()
                    .get("type")
                    .map(JSON.Value::asString)
                    .orElse("")
                    .replace(TYPE_PREFIX, "");
            return new Reported(type, QuotedText.of(specific.getDetail().orElse(type)));
        }

        private boolean mentions(String... phrases) {
            return Arrays.stream(phrases).anyMatch(detail.toLowerCase(Locale.ROOT)::contains);
        }

        private CaProblem explained(Kind kind, String cause, String advice) {
            return problem(kind, cause + ": " + detail, advice);
        }
    }

    private final IssuerConfig.Acme config;

    AcmeProblems(IssuerConfig.Acme config) {
        this.config = config;
    }

    /**
     * Explains an exception of acme4j.
     *
     * @param status of the last response; 0 if there was none
     */
    CaProblem ofRequest(Throwable failure, int status, @Nullable Instant retryAfter) {
        CaProblem problem = switch (failure) {
            case AcmeServerException rejection -> ofError(Reported.of(rejection.getProblem()), status);
            case AcmeNetworkException network -> unreachable(network);
            case AcmeNotSupportedException _ ->
                problem(
                        Kind.REJECTED,
                        "the directory " + config.directory() + " does not offer this operation: "
                                + QuotedText.of(ErrorText.of(failure)),
                        directoryAdvice());
            default -> status >= 300 ? ofStatus(status) : invalidResponse(failure);
        };
        return new CaProblem(problem.kind(), problem.message(), problem.advice(), retryAfter);
    }

    private CaProblem ofStatus(int status) {
        var error = new Reported("", "HTTP " + status);
        return status == TOO_MANY_REQUESTS || status >= FIRST_SERVER_ERROR
                ? ofError(error, status)
                : error.explained(
                        Kind.UNAVAILABLE, "the response of " + config.directory() + " is not ACME", directoryAdvice());
    }

    /** Explains an error response, or with the status 0 the error of an order. */
    CaProblem ofError(Reported error, int status) {
        return switch (status == TOO_MANY_REQUESTS ? "rateLimited" : error.type()) {
            case "rateLimited" ->
                error.explained(
                        Kind.RATE_LIMITED,
                        "a rate limit of the CA is exhausted",
                        "Headgate waits until the CA accepts orders again. Check whether other clients order"
                                + " certificates for this domain, and use a staging CA for experiments.");
            case "caa" -> caa(error);
            case "externalAccountRequired" ->
                error.explained(
                        Kind.REJECTED,
                        "the CA requires an external account binding",
                        "Get a key ID and a key from the CA, and set " + key("external-account") + ".");
            case "accountDoesNotExist" -> invalidAccount(error);
            case "invalidContact", "unsupportedContact" ->
                error.explained(Kind.REJECTED, "the CA rejects the contact address", "Check " + key("email") + ".");
            case "rejectedIdentifier", "unsupportedIdentifier" ->
                error.explained(
                        Kind.REJECTED,
                        "the CA does not issue certificates for this name",
                        "Check the host's name. For an internal name or address, use the issuer local.");
            case "invalidProfile" ->
                error.explained(Kind.REJECTED, "the CA rejects the profile", "Check " + key("profile") + ".");
            case "badCSR", "badPublicKey" ->
                error.explained(
                        Kind.REJECTED, "the CA rejects the key or its request", "Try another " + key("key-type") + ".");
            case "userActionRequired" ->
                error.explained(
                        Kind.REJECTED,
                        "the CA requires an action from the account's owner",
                        "Follow the CA's instructions, then run headgate certs renew.");
            default -> ofOtherError(error, status);
        };
    }

    private CaProblem ofOtherError(Reported error, int status) {
        if (status >= FIRST_SERVER_ERROR || Set.of("serverInternal", "badNonce").contains(error.type())) {
            return error.explained(
                    Kind.UNAVAILABLE,
                    "the CA failed",
                    "Headgate tries again. If this persists, check the CA's status.");
        }
        if (error.type().equals("unauthorized") && error.mentions("deactivated", "account is not")) {
            return invalidAccount(error);
        }
        return error.explained(
                Kind.REJECTED,
                "the CA rejected the request",
                "Correct what the CA reports, then run headgate certs renew.");
    }

    /** Explains the error of a challenge. */
    CaProblem ofValidation(ChallengeType challenge, String name, Reported error) {
        if (error.type().equals("caa") || error.mentions("looking up caa", "caa record")) {
            return caa(error);
        }
        if (Set.of("rateLimited", "serverInternal").contains(error.type())) {
            return ofError(error, /* status= */ 0);
        }
        String failed = challenge.word() + " failed because ";
        if (challenge == ChallengeType.DNS_01) {
            // step-ca has no detail, and uses this type for a wrong value.
            boolean isWrong = error.type().equals("rejectedIdentifier")
                    || error.mentions("incorrect txt", "correct value not found", "does not match");
            return error.explained(
                    Kind.VALIDATION_FAILED,
                    failed + "the CA found " + (isWrong ? "a wrong" : "no") + " TXT record at "
                            + ChallengeResponses.dnsName(name),
                    txtAdvice(name));
        }
        if (error.type().equals("dns") || error.mentions("could not resolve", "while resolving", "no such host")) {
            return error.explained(
                    Kind.VALIDATION_FAILED,
                    failed + name + " does not resolve",
                    "Create A or AAAA records for " + name + " that point to Headgate.");
        }
        int port = challenge == ChallengeType.HTTP_01 ? 80 : 443;
        boolean wasRedirected = challenge == ChallengeType.HTTP_01 && error.mentions("https://");
        if (!wasRedirected && (error.type().equals("connection") || error.mentions("failed to connect"))) {
            return error.explained(
                    Kind.VALIDATION_FAILED,
                    failed + "the CA could not connect to port " + port + " of " + name,
                    "Open port " + port + " in firewalls and forward it to Headgate. Check that every A and AAAA"
                            + " record of " + name + " points to Headgate.");
        }
        return error.explained(
                Kind.VALIDATION_FAILED,
                failed + "another server responds on port " + port + " of " + name,
                "Point every A and AAAA record of " + name + " to Headgate. A CDN or proxy in front of it must "
                        + (port == 80 ? "pass /.well-known/acme-challenge/ on." : "not terminate TLS."));
    }

    private String txtAdvice(String name) {
        String owner = ChallengeResponses.dnsName(name);
        return switch (config.dns()) {
            case null -> "Check that the NS records for " + owner + " point to Headgate, and that port 53 is open.";
            case IssuerConfig.Dns.Command _ ->
                "Check that " + key("dns.command") + " publishes the record, or raise " + key("dns.propagation-delay")
                        + ".";
            case IssuerConfig.Dns.DelegatedTo(String domain) ->
                "Check that " + owner + " is a CNAME for " + name.replace("*.", "") + "." + domain
                        + ", and that the NS records for " + domain + " point to Headgate.";
        };
    }

    private static CaProblem caa(Reported error) {
        return error.explained(
                Kind.REJECTED,
                "a CAA record forbids this CA to issue the certificate, or cannot be looked up",
                "Allow the CA in the CAA records of the name and its parent domains, with issuewild for a wildcard.");
    }

    private static CaProblem invalidAccount(Reported error) {
        return error.explained(
                Kind.ACCOUNT_INVALID, "the CA no longer accepts the account", "Headgate registers a new account.");
    }

    private CaProblem unreachable(AcmeNetworkException failure) {
        HttpCallException call = failure.getCause() instanceof HttpCallException cause ? cause : null;
        String reason = QuotedText.of(ErrorText.of(failure));
        if (causes(failure).anyMatch(CertificateException.class::isInstance)) {
            return problem(
                    Kind.UNAVAILABLE,
                    "the TLS certificate of " + config.directory() + " is not trusted: " + reason,
                    "For a private CA, set " + key("ca") + " to its root certificate. Check the URL's host name.");
        }
        String client = call != null && call.isProxied() ? "outbound-proxy" : "this node";
        return problem(
                Kind.UNAVAILABLE,
                "no usable response from the CA at " + config.directory() + ": " + reason,
                "Check " + key("acme") + ", and that " + client + " may connect to it. Headgate tries again.");
    }

    private CaProblem invalidResponse(Throwable failure) {
        // Only acme4j's own exceptions have a message that means something to an operator.
        String detail = failure instanceof AcmeProtocolException ? ": " + QuotedText.of(ErrorText.of(failure)) : "";
        return problem(
                Kind.UNAVAILABLE,
                "the response of " + config.directory() + " is not valid ACME" + detail,
                directoryAdvice());
    }

    CaProblem unreadableTrust(Throwable failure) {
        return problem(
                Kind.UNAVAILABLE,
                "the CAs to trust for " + config.directory() + " cannot be loaded: "
                        + QuotedText.of(ErrorText.of(failure)),
                "Set " + key("ca") + " to a PEM file with the root certificate.");
    }

    CaProblem rejectedBinding(Reported error) {
        return error.explained(
                Kind.REJECTED,
                "the CA rejects the external account binding",
                "Check key-id and key-file in " + key("external-account") + ". Some CAs accept a key only once.");
    }

    CaProblem unknownProfile(Set<String> offered) {
        String names = offered.isEmpty()
                ? "it offers none"
                : "it offers " + QuotedText.of(String.join(", ", new TreeSet<>(offered)));
        return problem(
                Kind.REJECTED,
                "the CA has no profile " + config.profile() + "; " + names,
                "Change or remove " + key("profile") + ".");
    }

    static CaProblem unexplainedValidation(ChallengeType challenge) {
        return problem(
                Kind.VALIDATION_FAILED,
                challenge.word() + " failed, and the CA reports no reason",
                "Check the name's DNS records, and that the CA can reach Headgate.");
    }

    static CaProblem lostOrder() {
        return problem(Kind.UNAVAILABLE, "the order has expired, or the CA no longer has it", "Headgate orders again.");
    }

    static CaProblem wrongCertificate(String expected) {
        return problem(
                Kind.REJECTED,
                "the CA issued a certificate that is not for " + expected,
                "Headgate does not serve it. Report this to the CA's operator.");
    }

    private String directoryAdvice() {
        return "Check that " + key("acme") + " is the URL of an ACME directory.";
    }

    private String key(String name) {
        return "issuers." + config.name() + "." + name;
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    private static CaProblem problem(Kind kind, String message, String advice) {
        return new CaProblem(kind, message, advice, /* retryAfter= */ null);
    }
}
