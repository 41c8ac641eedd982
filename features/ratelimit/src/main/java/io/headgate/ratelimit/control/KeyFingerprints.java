package io.headgate.ratelimit.control;

import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.limit.SecretHash;
import io.headgate.proxy.template.Template;
import io.headgate.ratelimit.LimitKey;
import io.headgate.ratelimit.LimitKeySink;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsageSecret;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Computes the fingerprints under which a quota counts keys, on any machine. Immutable. */
public final class KeyFingerprints {
    private final List<KeyPart> parts;
    private final LimitKey key;
    private final UsageSecret secret;

    KeyFingerprints(List<KeyPart> parts, UsageSecret secret) {
        this.parts =
                parts.stream().filter(part -> !(part instanceof KeyPart.All)).toList();
        this.secret = secret;
        key = new LimitKey(this.parts, Missing.SHARED, /* exempt= */ List.of());
    }

    /**
     * Reads a node's response.
     *
     * @throws IOException if it is not valid for this release
     */
    public static KeyFingerprints from(LimitResults.FingerprintSecret response) throws IOException {
        List<KeyPart> parts = new ArrayList<>();
        for (String written : response.key()) {
            parts.add(part(written));
        }
        return new KeyFingerprints(parts, UsageSecret.decode(HexFormat.of().parseHex(response.secret())));
    }

    /** The hash of a value depends on the kind of its part, and not on the part's name or path template. */
    private static KeyPart part(String written) throws IOException {
        String[] kindAndName = written.split(":", 2);
        String name = kindAndName[kindAndName.length - 1];
        return switch (kindAndName[0]) {
            case "all" -> new KeyPart.All();
            case "client" -> new KeyPart.Client();
            case "host" -> new KeyPart.Host();
            case "route" -> new KeyPart.Route();
            case "user" -> new KeyPart.User();
            case "header" -> new KeyPart.Header(name);
            case "cookie" -> new KeyPart.Cookie(name);
            case "query" -> new KeyPart.Query(name);
            case "claim" -> new KeyPart.Claim(name);
            case "map" -> new KeyPart.Mapped(name, new Template(""));
            case "path" -> new KeyPart.Path(List.of(name.substring(1).split("/", -1)));
            default -> throw new IOException("the quota has the key " + written + ", which this release does not know");
        };
    }

    /** Returns the parts of the key that have a value, as they are configured. */
    public List<String> parts() {
        return parts.stream().map(KeyPart::written).toList();
    }

    /**
     * Returns the fingerprint of the key with a value for each of the {@link #parts}.
     *
     * @throws LimitControlException if a value is not valid for its part
     */
    public String of(List<String> values) {
        List<String> checked = LimitTarget.checked(parts, values);
        return new UsageKey(hash(checked, secret.newHighHash()), hash(checked, secret.newLowHash())).fingerprint();
    }

    private long hash(List<String> values, SecretHash hash) {
        key.write(values, new LimitKeySink.Hashing(hash.begin()));
        return hash.end();
    }
}
