package io.headgate.configuration.delivery.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.SecretText;
import io.headgate.configuration.delivery.SubscriberAuth;
import io.headgate.configuration.delivery.SubscriberAuth.ClientMethod;
import io.headgate.configuration.tls.CertificateFiles;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code auth} of a subscription. In the configuration its secret is in a file, and in the API it is the
 * value itself. No message quotes a secret, or a value in whose place a user may have written one.
 */
public final class SubscriberAuthReader {
    /** The key of the secret in the API, for each key of {@code auth}. The configuration appends {@code -file}. */
    public static final Map<String, String> SECRET_KEYS =
            Map.of("header", "value", "basic", "password", "oauth2", "client-secret");

    /** The key of the secret in a {@code basic} that has no {@code user}. */
    public static final String API_KEY = "api-key";

    private static final int MAX_PARAMETERS = 16;

    private static final TextRule HEADER_SECRET =
            new TextRule(Pattern.compile("[!-~]([ -~]*[!-~])?"), 4_096, "one line of up to 4096 ASCII characters");

    /** Excludes U+FFFD, which replaces bytes that are not UTF-8. */
    private static final TextRule LINE =
            new TextRule(Pattern.compile("[^\\p{Cc}\\uFFFD]+"), 1_024, "one line of up to 1024 characters");

    private static final TextRule USER =
            new TextRule(Pattern.compile("[^\\p{Cc}:]*"), 256, "up to 256 characters without a colon");

    private static final TextRule SECRET_USER = new TextRule(
            Pattern.compile("[^\\p{Cc}\\uFFFD:]+"), 1_024, "one line of up to 1024 characters without a colon");

    /** The headers that frame or route a request, that Headgate sets, or that an event can have. */
    private static final Pattern RESERVED_HEADER = Pattern.compile("connection|expect|host|http2-settings|keep-alive|te"
            + "|trailer|transfer-encoding|upgrade|user-agent|(ce|content|event|headgate|proxy|webhook)-.*");

    private static final Set<String> RESERVED_PARAMETERS = Set.of("grant_type", "client_id", "client_secret", "scope");

    /** Null for the API. */
    private final @Nullable CertificateFiles files;

    SubscriberAuthReader(@Nullable CertificateFiles files) {
        this.files = files;
    }

    @Nullable
    SubscriberAuth read(YamlValue value) {
        return mapping(value, section -> {
            section.exactlyOne("header", "basic", "oauth2");
            SubscriberAuth header = section.read("header", each -> mapping(each, this::header));
            SubscriberAuth basic = section.read("basic", each -> mapping(each, this::basic));
            SubscriberAuth oauth = section.read("oauth2", each -> mapping(each, this::oauth));
            return header != null ? header : basic != null ? basic : oauth;
        });
    }

    private static @Nullable SubscriberAuth mapping(
            YamlValue value, YamlValue.Reader<YamlSection, SubscriberAuth> reader) {
        return value.isMapping() ? value.object(reader) : value.error(Kind.TYPE, "wrong type (expected: a mapping)");
    }

    private @Nullable SubscriberAuth header(YamlSection section) {
        String name = section.read("name", "authorization", SubscriberAuthReader::headerName);
        String scheme = section.read("scheme", "", value -> value.text(TextRule.TOKEN));
        String secret = secret(section, "header", HEADER_SECRET);
        return secret == null ? null : new SubscriberAuth.Header(name, scheme, secret);
    }

    private static @Nullable String headerName(YamlValue value) {
        String written = value.text(TextRule.TOKEN);
        if (written == null) {
            return null;
        }
        String name = written.toLowerCase(Locale.ROOT);
        return RESERVED_HEADER.matcher(name.replace('_', '-')).matches()
                ? value.wrong("a header that neither Headgate nor an event sets, such as x-api-key")
                : name;
    }

    private @Nullable SubscriberAuth basic(YamlSection section) {
        String suffix = files == null ? "" : "-file";
        if (section.has(API_KEY + suffix)) {
            section.notHere("an API key is sent as the user, with an empty password", "user", "password" + suffix);
            String key = secretAt(section, API_KEY, SECRET_USER);
            return key == null ? null : new SubscriberAuth.BasicApiKey(key);
        }
        rejectOtherForm(section, API_KEY);
        String user = section.require("user", value -> value.text(USER));
        String secret = secret(section, "basic", LINE);
        return user == null || secret == null ? null : new SubscriberAuth.Basic(user, secret);
    }

    private @Nullable SubscriberAuth oauth(YamlSection section) {
        URI tokenUrl = section.require("token-url", SubscriptionReader::url);
        String clientId = section.require("client-id", value -> value.text(LINE));
        String secret = secret(section, "oauth2", LINE);
        ClientMethod method = section.word("client-auth", ClientMethod.BASIC, ClientMethod.values());
        String scope = section.read("scope", "", value -> value.text(LINE));
        Map<String, String> parameters = section.read("parameters", Map.of(), SubscriberAuthReader::parameters);
        return tokenUrl == null || clientId == null || secret == null
                ? null
                : new SubscriberAuth.OAuth2(tokenUrl, clientId, secret, method, scope, parameters);
    }

    private static @Nullable Map<String, String> parameters(YamlValue value) {
        List<Named> entries = value.named();
        if (entries.size() > MAX_PARAMETERS) {
            return value.error(Kind.VALUE, entries.size() + " parameters (expected: at most " + MAX_PARAMETERS + ")");
        }
        Map<String, String> parameters = new HashMap<>();
        for (Named entry : entries) {
            if (RESERVED_PARAMETERS.contains(entry.name())) {
                entry.refuseName(Kind.CONFLICT, "Headgate sets " + entry.name() + " from the other keys of oauth2");
            } else if (!TextRule.TOKEN.accepts(entry.name())) {
                entry.refuseName(
                        Kind.VALUE, YamlValue.shown(entry.name()) + " (expected: " + TextRule.TOKEN.expected() + ")");
            } else {
                parameters.put(
                        entry.name(), Objects.requireNonNullElse(entry.value().text(LINE), ""));
            }
        }
        return parameters;
    }

    private @Nullable String secret(YamlSection section, String kind, TextRule rule) {
        return secretAt(section, Objects.requireNonNull(SECRET_KEYS.get(kind)), rule);
    }

    private @Nullable String secretAt(YamlSection section, String key, TextRule rule) {
        rejectOtherForm(section, key);
        CertificateFiles available = files;
        return available == null
                ? section.require(key, value -> inline(value, rule))
                : section.require(key + "-file", value -> fromFile(value, available, rule));
    }

    private void rejectOtherForm(YamlSection section, String key) {
        if (files == null) {
            section.notHere("only a subscription in the configuration can name a file", key + "-file");
        } else {
            section.notHere("a configuration contains no secrets. Put it into a file", key);
        }
    }

    private static @Nullable String inline(YamlValue value, TextRule rule) {
        return value.isText() && value.node() instanceof YamlNode.Scalar scalar && rule.accepts(scalar.text())
                ? scalar.text()
                : value.error(Kind.VALUE, "invalid secret (expected: " + rule.expected() + ", in quotes)");
    }

    private static @Nullable String fromFile(YamlValue value, CertificateFiles files, TextRule rule) {
        CertificateFiles.Loaded<String> file = files.secret(value);
        if (file == null) {
            return null;
        }
        String text = SecretText.of(new String(file.content().getBytes(ISO_8859_1), UTF_8));
        boolean isOnNodesOnly = file.content().isEmpty();
        return isOnNodesOnly || rule.accepts(text)
                ? text
                : value.error(Kind.FILE, file.path() + " is not a secret (expected: " + rule.expected() + ")");
    }
}
