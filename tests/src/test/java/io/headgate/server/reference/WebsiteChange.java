package io.headgate.server.reference;

import java.util.List;
import java.util.Locale;

/** The changes of {@code tests/reference --rollouts}. Each replaces a text in www.yaml, and leaves the file valid. */
enum WebsiteChange {
    WRONG_PORT(Effect.HARMFUL, "10.3.1.10:9301", "10.3.1.10:9031"),
    DELETED_ROUTE(Effect.HARMFUL, "- { name: api,", "# { name: api,"),
    WRONG_NAME_CERTIFICATE(Effect.HARMFUL, "cert: www.pem, key: www.key", "cert: blog.pem, key: blog.key"),
    UNTRUSTED_CERTIFICATE(Effect.HARMFUL, "cert: www.pem, key: www.key", "cert: staging.pem, key: staging.key"),
    AUTH_FOR_EVERYONE(Effect.HARMFUL, "    routes:", "    auth: staff\n    routes:"),
    WRONG_HEALTH_CHECK(Effect.HARMFUL, "pages:\n    health: { http: /healthz", "pages:\n    health: { http: /health"),
    REMOVED_DNS_NAME(Effect.HARMFUL, ", images: { A: 10.3.1.10 }", ""),
    WRONG_SERVICE(Effect.HARMFUL, "10.3.1.10:9301", "10.3.1.10:9201"),
    SHORT_TIMEOUT(Effect.HARMFUL, "pool: api,", "pool: api, timeout: 5ms,"),
    MOVED_LISTENER(Effect.HARMFUL, "0.0.0.0:443", "0.0.0.0:4443"),
    TINY_LIMIT(Effect.HARMFUL, "5000/s", "50/m"),
    WRONG_REWRITE(Effect.HARMFUL, "prefix: /v1", "prefix: /v2"),

    INTENDED_REMOVAL(Effect.REMOVES_ARCHIVE, "- { name: archive,", "# { name: archive,"),
    NEW_FIRST_ROUTE(
            Effect.HARMLESS,
            "    routes:",
            "    routes:\n      - { match: { path: /api/items }, pool: api, rewrite: { prefix: /v1/items } }"),
    ADDED_ENDPOINT(Effect.HARMLESS, "\"10.3.1.10:9301\"", "\"10.3.1.10:9301\", \"10.3.1.10:9303\""),
    ADDED_HEADER(
            Effect.HARMLESS,
            "    routes:",
            "    headers: { response: { set: { x-frame-options: DENY } } }\n    routes:"),
    NEW_DNS_RECORD(Effect.HARMLESS, "images:", "mail: { A: 10.3.1.25 }, images:"),
    RENEWED_CERTIFICATE(Effect.HARMLESS, "cert: www.pem, key: www.key", "cert: renewed.pem, key: renewed.key"),
    GENEROUS_TIMEOUT(Effect.HARMLESS, "pool: api,", "pool: api, timeout: 30s,"),
    LOWER_LIMIT(Effect.HARMLESS, "5000/s", "2000/s"),
    BALANCING_POLICY(Effect.HARMLESS, "  api:\n", "  api:\n    policy: least-request\n"),
    NEW_HOST(
            Effect.HARMLESS,
            "hosts:\n",
            "hosts:\n  status.example.com: { tls: local, dns: { ttl: 5s }, routes: [{ respond: { body: up } }] }\n");

    private enum Effect {
        HARMFUL,
        HARMLESS,
        /** Requests for the route {@code archive} fail, as the operator intends. */
        REMOVES_ARCHIVE
    }

    private final Effect effect;
    private final String before;
    private final String after;

    WebsiteChange(Effect effect, String before, String after) {
        this.effect = effect;
        this.before = before;
        this.after = after;
    }

    /** Returns the named changes, or all if there are no names. */
    static List<WebsiteChange> parse(List<String> names) {
        List<WebsiteChange> all = List.of(values());
        return names.isEmpty()
                ? all
                : names.stream()
                        .map(name -> all.stream()
                                .filter(change -> change.toString().equals(name))
                                .findAny()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "--rollouts: " + name + " (expected: one of " + all + ")")))
                        .toList();
    }

    boolean isHarmful() {
        return effect == Effect.HARMFUL;
    }

    /** Returns whether the operator intends requests for this target to fail. */
    boolean removes(String target) {
        return effect == Effect.REMOVES_ARCHIVE && target.equals("/archive");
    }

    /** Returns the options of {@code headgate apply}, with a leading space. */
    String options() {
        return effect == Effect.REMOVES_ARCHIVE ? " --allow-removal www.example.com/archive" : "";
    }

    String applyTo(String website) {
        if (!website.contains(before) || website.indexOf(before) != website.lastIndexOf(before)) {
            throw new IllegalArgumentException(this + ": www.yaml must contain \"" + before + "\" exactly once");
        }
        return website.replace(before, after);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
