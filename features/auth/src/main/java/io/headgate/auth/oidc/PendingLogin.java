package io.headgate.auth.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;
import java.text.ParseException;
import java.time.Instant;
import java.util.Map;

/**
 * The login of one tab, from the redirect to the provider until the callback.
 *
 * @param target the path and query to return to
 */
record PendingLogin(State state, Nonce nonce, CodeVerifier verifier, String target, Instant startedAt) {
    /** Generates the random values of a new login. */
    static PendingLogin start(String target, Instant now) {
        return new PendingLogin(new State(), new Nonce(), new CodeVerifier(), returnTarget(target), now);
    }

    /** Returns what can follow an origin in a URL without changing its host, and fits a cookie. */
    private static String returnTarget(String target) {
        String kept = target.length() > OidcLimits.TARGET_CHARS ? target.split("\\?", 2)[0] : target;
        boolean isUsable = kept.startsWith("/")
                && kept.length() <= OidcLimits.TARGET_CHARS
                && kept.chars().allMatch(c -> c > ' ' && c != 0x7f && c <= 0xff);
        return isUsable ? kept : "/";
    }

    boolean isExpired(Instant now) {
        return !now.isBefore(startedAt.plus(OidcLimits.LOGIN_LIFETIME));
    }

    Map<String, Object> toJson() {
        return Map.of(
                "state", state.getValue(),
                "nonce", nonce.getValue(),
                "verifier", verifier.getValue(),
                "target", target,
                "startedAt", startedAt.toEpochMilli());
    }

    static PendingLogin fromJson(Map<String, Object> json) throws ParseException {
        return new PendingLogin(
                new State(JSONObjectUtils.getString(json, "state")),
                new Nonce(JSONObjectUtils.getString(json, "nonce")),
                new CodeVerifier(JSONObjectUtils.getString(json, "verifier")),
                JSONObjectUtils.getString(json, "target"),
                Instant.ofEpochMilli(JSONObjectUtils.getLong(json, "startedAt")));
    }

    @Override
    public String toString() {
        return "PendingLogin[startedAt=" + startedAt + "]";
    }
}
