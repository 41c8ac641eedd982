package io.headgate.configuration.auth;

import io.headgate.configuration.tls.CertificateFiles;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.configuration.yaml.TextRule;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the keys that {@code jwt} and {@code oidc} share: the identity provider and its claims. Stateless. */
final class ProviderReader {
    static final String SECURE_URL = "an https URL, or an http URL on loopback";
    static final TextRule CLAIM =
            new TextRule(Pattern.compile("[!-~]+"), 256, "the name of a claim, such as sub or address.country");
    private static final TextRule TENANT_ID = new TextRule(ProviderTrust.TENANT_ID, 36, "a tenant ID, which is a GUID");
    private static final Duration DEFAULT_CLOCK_SKEW = Duration.ofSeconds(60);
    private static final DurationBounds CLOCK_SKEW = new DurationBounds(Duration.ZERO, Duration.ofMinutes(10));

    private ProviderReader() {}

    /** Reads an HTTPS or loopback URL, so that its responses cannot be forged on the network. */
    static @Nullable URI url(YamlValue value) {
        URI url = HttpUrls.read(value, SECURE_URL);
        return url == null || HttpUrls.isHttps(url) || HttpUrls.isOnLoopback(url) ? url : value.wrong(SECURE_URL);
    }

    /** Reads the key {@code ca}. An empty list stands for the system's trust store. */
    static List<X509Certificate> authorities(YamlSection section, CertificateFiles files) {
        YamlValue ca = section.find("ca");
        var file = ca == null || ca.isWord("system") ? null : files.authorities(ca);
        return file == null ? List.of() : file.content();
    }

    /** Reads the keys {@code tenants} and {@code allow-unverified-email}. */
    static ProviderTrust trust(YamlSection section, @Nullable String issuer) {
        List<String> tenants = section.read("tenants", ProviderReader::tenants);
        boolean isMultiTenant =
                issuer != null && ProviderTrust.ALL_TENANTS.matcher(issuer).find();
        if (issuer != null && tenants != null && !isMultiTenant) {
            section.conflict("tenants", "needs an issuer that ends with /organizations/v2.0 or /common/v2.0");
        } else if (isMultiTenant && !section.has("tenants")) {
            section.warn("issuer", "stands for all tenants of Entra ID, and accepts none. List their IDs in tenants.");
        }
        return new ProviderTrust(tenants, section.flag("allow-unverified-email", false));
    }

    private static @Nullable List<String> tenants(YamlValue value) {
        if (value.isWord("any")) {
            return List.of();
        }
        List<String> ids = value.isScalar() || value.isEmptyList()
                ? value.wrong("a list of one or more tenant IDs, or any")
                : value.list(item -> item.text(TENANT_ID));
        return ids == null
                ? null
                : ids.stream().map(id -> id.toLowerCase(Locale.ROOT)).toList();
    }

    static String userClaim(YamlSection section) {
        return section.read("user-claim", "sub", value -> value.text(CLAIM));
    }

    static Duration clockSkew(YamlSection section) {
        return section.duration("clock-skew", DEFAULT_CLOCK_SKEW, CLOCK_SKEW);
    }

    /** Reads the key {@code headers}: the claim for each header name, in lower case and in the file's order. */
    static Map<String, String> headers(YamlSection section) {
        Map<String, String> claims = new LinkedHashMap<>();
        for (Named entry : section.read("headers", List.<Named>of(), YamlValue::named)) {
            String header = entry.name().toLowerCase(Locale.ROOT);
            String claim = entry.value().text(CLAIM);
            if (!TextRule.TOKEN.accepts(header)) {
                entry.refuseName(
                        Kind.VALUE, YamlValue.shown(header) + " (expected: " + TextRule.TOKEN.expected() + ")");
            } else if (!ReservedHeaders.canCarryIdentity(header)) {
                entry.refuseName(Kind.VALUE, header + " cannot carry a claim (expected: a header such as x-user)");
            } else if (claim != null && claims.put(header, claim) != null) {
                entry.refuseName(Kind.DUPLICATE, header + " is listed twice");
            }
        }
        return Collections.unmodifiableMap(claims);
    }
}
