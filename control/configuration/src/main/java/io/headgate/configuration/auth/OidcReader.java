package io.headgate.configuration.auth;

import io.headgate.configuration.tls.CertificateFiles;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the key {@code oidc} of an authenticator. Stateless. */
final class OidcReader {
    private static final String OPENID = "openid";

    private static final TextRule CLIENT_ID =
            new TextRule(Pattern.compile("[!-~]+"), 512, "the client ID that the provider has assigned");

    /** RFC 6749, section 3.3. */
    private static final TextRule SCOPE =
            new TextRule(Pattern.compile("[!#-\\[\\]-~]+"), 256, "one scope, such as email");

    /** OpenID Connect Core, section 3.1.2.1. With {@code none}, no user could log in. */
    private static final TextRule PROMPT =
            new TextRule(Pattern.compile("consent|login|select_account"), 32, "consent, login or select_account");

    private static final TextRule PARAMETER =
            new TextRule(Pattern.compile("[A-Za-z0-9._-]+"), 64, "the name of a parameter, such as access_type");

    private static final TextRule PARAMETER_VALUE =
            new TextRule(Pattern.compile("\\P{Cc}+"), 1_024, "1 to 1024 characters, without URL encoding");

    /** Headgate sets these, or they would replace what it sets. Browsers see all parameters, so none is a secret. */
    private static final Set<String> RESERVED_PARAMETERS = Set.of(
            "client_id",
            "client_secret",
            "code_challenge",
            "code_challenge_method",
            "nonce",
            "redirect_uri",
            "request",
            "request_uri",
            "response_mode",
            "response_type",
            "state");

    private static final TextRule PATH = new TextRule(
            Pattern.compile("/[A-Za-z0-9._~/-]*"), 256, "a path of letters, digits and -._~ such as /oauth2/callback");

    private static final TextRule TOKEN_HEADER = new TextRule(
            Pattern.compile("(?i)authorization|x-[a-z0-9-]+"), 128, "authorization, or a name that starts with x-");

    private static final DurationBounds SESSION_LIFETIME =
            new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(365));
    private static final DurationBounds OUTAGE_GRACE = new DurationBounds(Duration.ZERO, Duration.ofDays(1));

    private OidcReader() {}

    static @Nullable OidcConfig read(String name, YamlValue value, AuthScope scope) {
        return value.object(section -> read(name, section, scope));
    }

    private static @Nullable OidcConfig read(String name, YamlSection section, AuthScope scope) {
        Registration registration = registration(section, scope.files());
        String prompt = section.read("prompt", value -> value.text(PROMPT));
        OidcConfig.Paths paths = paths(section);
        Map<String, String> headers = ProviderReader.headers(section);
        String tokenHeader = section.read("access-token-header", OidcReader::tokenHeader);
        if (tokenHeader != null && headers.containsKey(tokenHeader)) {
            section.conflict("headers", tokenHeader + " carries the access token, and cannot carry a claim too");
        }
        Duration grace = section.duration("outage-grace", Duration.ZERO, OUTAGE_GRACE);
        return registration == null ? null : registration.config(name, paths, prompt, headers, tokenHeader, grace);
    }

    /** Reads the provider of the web console, which has fixed paths and passes no claims or tokens on. */
    static @Nullable OidcConfig forConsole(YamlSection section, CertificateFiles files) {
        Registration registration = registration(section, files);
        var paths = new OidcConfig.Paths(
                "/console/callback", "/console/sign-out", /* afterLogout= */ null, /* logoutUrl= */ null);
        return registration == null
                ? null
                : registration.config(
                        "console", paths, /* prompt= */ null, Map.of(), /* tokenHeader= */ null, Duration.ZERO);
    }

    /** The keys that an authenticator and the console have in common. */
    private record Registration(
            URI issuer,
            ProviderTrust trust,
            List<X509Certificate> authorities,
            OidcConfig.Client client,
            List<String> scopes,
            Map<String, String> parameters,
            boolean fetchesUserInfo,
            boolean readsAccessToken,
            String userClaim,
            Duration clockSkew,
            Duration lifetime) {
        OidcConfig config(
                String name,
                OidcConfig.Paths paths,
                @Nullable String prompt,
                Map<String, String> headers,
                @Nullable String tokenHeader,
                Duration grace) {
            return new OidcConfig(
                    name,
                    issuer.toString(),
                    trust,
                    authorities,
                    client,
                    paths,
                    scopes,
                    prompt,
                    parameters,
                    fetchesUserInfo,
                    readsAccessToken,
                    userClaim,
                    headers,
                    tokenHeader,
                    clockSkew,
                    lifetime,
                    grace);
        }
    }

    private static @Nullable Registration registration(YamlSection section, CertificateFiles files) {
        URI issuer = section.require("issuer", OidcReader::issuer);
        var authorities = ProviderReader.authorities(section, files);
        String clientId = section.require("client-id", value -> value.text(CLIENT_ID));
        var secret = section.require("client-secret-file", files::secret);
        List<String> scopes = section.read("scopes", List.of(OPENID), OidcReader::scopes);
        ProviderTrust trust = ProviderReader.trust(section, issuer == null ? null : issuer.toString());
        Map<String, String> parameters = parameters(section);
        boolean fetchesUserInfo = section.flag("userinfo", false);
        boolean readsAccessToken = section.flag("access-token-claims", false);
        String userClaim = ProviderReader.userClaim(section);
        Duration clockSkew = ProviderReader.clockSkew(section);
        Duration lifetime = section.duration("session-lifetime", Duration.ofHours(12), SESSION_LIFETIME);
        if (issuer == null || clientId == null || secret == null) {
            return null;
        }
        var client = new OidcConfig.Client(clientId, secret.content());
        return new Registration(
                issuer,
                trust,
                authorities,
                client,
                scopes,
                parameters,
                fetchesUserInfo,
                readsAccessToken,
                userClaim,
                clockSkew,
                lifetime);
    }

    private static Map<String, String> parameters(YamlSection section) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (Named entry : section.read("authorization-parameters", List.<Named>of(), YamlValue::named)) {
            String name = entry.name();
            String value = entry.value().node() instanceof YamlNode.Scalar scalar
                            && scalar.kind() != YamlNode.ScalarKind.NULL
                            && PARAMETER_VALUE.accepts(scalar.text())
                    ? scalar.text()
                    : entry.value().text(PARAMETER_VALUE);
            if (!PARAMETER.accepts(name)) {
                entry.refuseName(Kind.VALUE, YamlValue.shown(name) + " (expected: " + PARAMETER.expected() + ")");
            } else if (name.equals("scope") || name.equals("prompt")) {
                entry.refuseName(
                        Kind.VALUE,
                        name + " has a key of its own. Set " + (name.equals("scope") ? "scopes." : "prompt."));
            } else if (RESERVED_PARAMETERS.contains(name)) {
                entry.refuseName(Kind.VALUE, name + " is part of the login flow, and cannot be set");
            } else if (value != null) {
                parameters.put(name, value);
            }
        }
        return Collections.unmodifiableMap(parameters);
    }

    private static @Nullable URI issuer(YamlValue value) {
        URI url = ProviderReader.url(value);
        return url == null || url.getRawQuery() == null ? url : value.wrong("a URL without a query");
    }

    private static @Nullable List<String> scopes(YamlValue value) {
        List<String> scopes = value.list(item -> item.text(SCOPE));
        return scopes == null || scopes.contains(OPENID) ? scopes : value.wrong("a list that includes " + OPENID);
    }

    private static OidcConfig.Paths paths(YamlSection section) {
        String callback = section.read("callback", "/oauth2/callback", OidcReader::path);
        String logout = section.read("logout", "/oauth2/logout", OidcReader::path);
        String afterLogout = section.read("after-logout", OidcReader::afterLogout);
        if (callback.equals(logout)) {
            section.conflict(section.has("logout") ? "logout" : "callback", "callback and logout need different paths");
        }
        if (logout.equals(afterLogout)) {
            section.conflict("after-logout", "is the logout path, so browsers would be redirected in a loop");
        }
        URI logoutUrl = section.read("logout-url", ProviderReader::url);
        if (logoutUrl != null) {
            section.warn("after-logout", "has no effect with logout-url. Name the page in that URL's query.");
        }
        return new OidcConfig.Paths(
                callback, logout, afterLogout, logoutUrl == null ? null : logoutUrl.toASCIIString());
    }

    private static @Nullable String path(YamlValue value) {
        String path = value.text(PATH);
        return path == null || TextRule.normal(path) ? path : value.wrong("a path without empty, . or .. segments");
    }

    private static @Nullable String afterLogout(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        if (text.startsWith("/")) {
            return path(value);
        }
        URI url = HttpUrls.read(value, "a path, or an http or https URL");
        return url == null ? null : url.toASCIIString();
    }

    private static @Nullable String tokenHeader(YamlValue value) {
        String name = value.text(TOKEN_HEADER);
        return name == null ? null : name.toLowerCase(Locale.ROOT);
    }
}
