package io.headgate.configuration.filter.publish;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The signatures that a publish route requires.
 *
 * @param keys the HMAC keys, with one character for each byte; an empty one stands for a file on the nodes only
 * @param tolerance the greatest difference between a signed timestamp and this node's clock
 */
public record WebhookVerification(Provider provider, List<String> keys, Duration tolerance) {
    /** That of Stripe's libraries and of the Standard Webhooks libraries. */
    private static final Duration DEFAULT_TOLERANCE = Duration.ofMinutes(5);

    private static final DurationBounds TOLERANCE = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(1));

    /** Each costs a pass over the body of a request that anyone can send. */
    private static final int MAX_SECRETS = 4;

    /** The signature schemes. */
    public enum Provider implements ConfigKeyword {
        GITHUB,
        STRIPE,
        STANDARD_WEBHOOKS;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public WebhookVerification {
        keys = List.copyOf(keys);
    }

    static @Nullable WebhookVerification read(YamlSection section, RouteScope scope) {
        Provider provider = section.require("provider", value -> value.word(Provider.values()));
        List<String> keys = section.require("secret-files", value -> {
            List<String> all = value.list(item -> key(item, provider, scope));
            return value.isEmptyList() || (all != null && all.size() > MAX_SECRETS)
                    ? value.wrong("1.." + MAX_SECRETS + " files")
                    : all;
        });
        Duration tolerance = section.duration("tolerance", DEFAULT_TOLERANCE, TOLERANCE);
        if (provider == Provider.GITHUB) {
            section.conflict("tolerance", "does not apply to github, whose signatures have no timestamp");
        }
        return provider == null || keys == null ? null : new WebhookVerification(provider, keys, tolerance);
    }

    /** GitHub and Stripe use the secret's text as the key, although Stripe's also starts with {@code whsec_}. */
    private static @Nullable String key(YamlValue value, @Nullable Provider provider, RouteScope scope) {
        String text = scope.secret(value);
        if (text == null || text.isEmpty()) {
            return text;
        }
        if (provider != Provider.STANDARD_WEBHOOKS) {
            return text.lines().count() == 1
                    ? text
                    : value.error(Kind.FILE, value.shown() + " is not a secret (expected: one line)");
        }
        String key = fromBase64(text.replaceFirst("^whsec_", "").replaceAll("[\r\n]", ""));
        return key.isEmpty()
                ? value.error(Kind.FILE, value.shown() + " is not a secret (expected: whsec_ followed by base64)")
                : key;
    }

    /** Returns the empty string for invalid input. */
    private static String fromBase64(String text) {
        try {
            return new String(Base64.getDecoder().decode(text), ISO_8859_1);
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    @Override
    public String toString() {
        return "WebhookVerification[provider=" + provider + ", keys=" + keys.size() + ", tolerance=" + tolerance + "]";
    }
}
