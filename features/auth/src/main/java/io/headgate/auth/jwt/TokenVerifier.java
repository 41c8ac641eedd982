package io.headgate.auth.jwt;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import io.headgate.auth.spi.ThrottledEvents;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies the signature, issuer, audience and validity period of tokens. Immutable and sans-I/O. */
public final class TokenVerifier {
    /** Bounds the work of parsing a token that a client has sent. One with 200 group IDs has about 10 KiB. */
    public static final int MAX_TOKEN_BYTES = 16 * 1_024;

    /** The end of the year 9999. Later times are treated as this one, so that no arithmetic overflows. */
    private static final long MAX_EPOCH_SECOND = 253_402_300_799L;

    /** Nimbus skips other characters, which would give one token many spellings. */
    private static final Pattern COMPACT_FORM = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]++");

    public static final Result FOREIGN_TENANT = new Result.Invalid("the tenant is not accepted");

    private static final Result MALFORMED = new Result.Invalid("the token is not a signed JWT");

    private final TokenIssuer issuer;
    private final List<String> audiences;
    private final List<String> algorithms;
    private final Duration clockSkew;
    private final int maxBytes;

    /** The outcome of a verification. */
    public sealed interface Result {
        /**
         * The token is valid from {@code notBefore} until just before {@code expiry}. Both allow for clock skew.
         *
         * @param claims the payload as parsed JSON
         */
        record Valid(Map<String, Object> claims, Instant notBefore, Instant expiry) implements Result {}

        /**
         * The token is rejected.
         *
         * @param description for the client; quotes neither token nor configuration
         * @param detail for operators; may quote the configuration, the algorithm, and claims with a valid signature
         */
        record Invalid(String description, String detail) implements Result {
            public Invalid(String description) {
                this(description, description);
            }
        }

        /** None of the keys has signed the token, but a newer key of the issuer may have. */
        record UnknownKey() implements Result {}
    }

    /** @param audiences a token must name one of them; empty if the audience is not checked */
    public TokenVerifier(
            TokenIssuer issuer, List<String> audiences, List<String> algorithms, Duration clockSkew, int maxBytes) {
        this.issuer = issuer;
        this.audiences = List.copyOf(audiences);
        this.algorithms = List.copyOf(algorithms);
        this.clockSkew = clockSkew;
        this.maxBytes = maxBytes;
    }

    /** Verifies a token in compact form. Its claims are parsed only if its signature is valid. */
    public Result verify(String token, VerificationKeys keys, Instant now) {
        if (token.length() > maxBytes) {
            return new Result.Invalid("the token is too large");
        }
        JWSObject signed = parse(token);
        if (signed == null) {
            return MALFORMED;
        }
        JWSHeader header = signed.getHeader();
        if (!algorithms.contains(header.getAlgorithm().getName())) {
            return new Result.Invalid(
                    "the algorithm is not accepted",
                    mismatch("algorithm", header.getAlgorithm().getName(), algorithms));
        }
        if (header.getCriticalParams() != null || !header.isBase64URLEncodePayload()) {
            return new Result.Invalid("the token needs an unsupported extension");
        }
        List<VerificationKey> candidates = keys.candidates(header);
        VerificationKey signer = candidates.stream()
                .filter(key -> key.hasSigned(signed))
                .findFirst()
                .orElse(null);
        if (signer == null) {
            return candidates.isEmpty() || header.getKeyID() == null
                    ? new Result.UnknownKey()
                    : new Result.Invalid("the signature is invalid");
        }
        Map<String, Object> claims = signed.getPayload().toJSONObject();
        return claims == null ? MALFORMED : checkClaims(claims, signer, now);
    }

    private static @Nullable JWSObject parse(String token) {
        try {
            return COMPACT_FORM.matcher(token).matches() ? JWSObject.parse(token) : null;
        } catch (ParseException | RuntimeException _) {
            // Nimbus reports some malformed headers with unchecked exceptions.
            return null;
        }
    }

    private Result checkClaims(Map<String, Object> claims, VerificationKey signer, Instant now) {
        if (!issuer.hasIssued(claims, signer.issuer())) {
            return new Result.Invalid(
                    "the issuer is not accepted", mismatch("issuer", claims.get("iss"), List.of(issuer.discovered())));
        }
        if (!issuer.acceptsTenant(claims)) {
            return FOREIGN_TENANT;
        }
        if (!audiences.isEmpty() && !namesAnAudience(claims.get("aud"))) {
            return new Result.Invalid(
                    "the audience is not accepted", mismatch("audience", claims.get("aud"), audiences));
        }
        if (!(claims.get("exp") instanceof Number exp)) {
            return new Result.Invalid("the token has no expiry");
        }
        if (!(claims.getOrDefault("nbf", 0) instanceof Number nbf)) {
            return MALFORMED;
        }
        Instant notBefore = instant(nbf).minus(clockSkew);
        Instant expiry = instant(exp).plus(clockSkew);
        if (!now.isBefore(expiry)) {
            return new Result.Invalid("the token has expired", "the token expired at " + instant(exp));
        }
        return now.isBefore(notBefore)
                ? new Result.Invalid("the token is not valid yet", "the token is not valid before " + instant(nbf))
                : new Result.Valid(claims, notBefore, expiry);
    }

    private static String mismatch(String what, @Nullable Object found, List<String> accepted) {
        String value = found == null ? "missing" : ThrottledEvents.quoted(found.toString());
        return "the token's " + what + " is " + value + " (expected: " + String.join(", ", accepted) + ")";
    }

    private boolean namesAnAudience(@Nullable Object claim) {
        return claim instanceof List<?> named
                ? audiences.stream().anyMatch(named::contains)
                : claim instanceof String audience && audiences.contains(audience);
    }

    private static Instant instant(Number epochSeconds) {
        return Instant.ofEpochSecond(Math.clamp(epochSeconds.longValue(), 0, MAX_EPOCH_SECOND));
    }
}
