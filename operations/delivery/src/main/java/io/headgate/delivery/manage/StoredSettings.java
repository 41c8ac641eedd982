package io.headgate.delivery.manage;

import io.headgate.configuration.delivery.read.SubscriptionReader;
import io.headgate.configuration.yaml.Json;
import io.headgate.delivery.model.SigningSecret;
import io.headgate.delivery.send.WebhookSecrets;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.SubscriptionEntry;
import io.headgate.store.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The stored form of a subscription of the API, as JSON. A later format must keep {@code format}, so that this release
 * recognizes it as newer.
 *
 * @param settings the JSON that {@link SubscriptionReader#readJson} reads
 * @param secrets a line for each signing secret, newest first: its expiry in milliseconds, a space and the secret
 */
public record StoredSettings(int format, String settings, SecretSealer.Sealed secrets) {
    private static final int FORMAT = 1;

    public StoredSettings {
        Objects.requireNonNull(settings, "settings");
        Objects.requireNonNull(secrets, "secrets");
    }

    static StoredSettings seal(String name, String settings, List<SigningSecret> secrets, SecretSealer sealer) {
        String lines = secrets.stream()
                .map(secret -> secret.expiresMillis() + " " + WebhookSecrets.format(secret.key()))
                .collect(Collectors.joining("\n"));
        return new StoredSettings(FORMAT, settings, sealer.seal(lines, context(name, settings)));
    }

    /** Returns the settings of an entry; empty if it belongs to the configuration, or this release cannot read them. */
    public static Optional<StoredSettings> of(SubscriptionEntry entry) {
        if (entry.origin() != SubscriptionEntry.Origin.API) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(Json.read(entry.settings().toArray(), StoredSettings.class))
                    .filter(stored -> stored.format == FORMAT);
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** Like {@link #of}, but throws {@link EventStoreRejection} with the reason instead of returning nothing. */
    static StoredSettings required(SubscriptionEntry entry) {
        String reason = entry.origin() == SubscriptionEntry.Origin.API
                ? "its settings are damaged, or a newer release has written them"
                : "its settings and secret files are part of the configuration. Change or read them there.";
        return of(entry)
                .orElseThrow(() -> new EventStoreRejection(
                        EventStoreRejection.Reason.UNSUPPORTED, "subscription " + entry.name() + ": " + reason));
    }

    Bytes encode() {
        return Bytes.of(Json.line(this));
    }

    List<SigningSecret> unseal(String name, SecretSealer sealer) {
        return sealer.unseal(secrets, context(name, settings))
                .lines()
                .map(line -> line.split(" ", 2))
                .map(words -> new SigningSecret(WebhookSecrets.parse(words[1]), Long.parseLong(words[0])))
                .toList();
    }

    /** Returns the settings as maps, lists and values. */
    public Map<String, @Nullable Object> values() {
        Map<?, ?> json = Json.read(settings.getBytes(StandardCharsets.UTF_8), Map.class);
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        json.forEach((key, value) -> values.put(String.valueOf(key), value));
        return values;
    }

    private static String context(String name, String settings) {
        return "subscription\0" + name + "\0" + settings;
    }

    @Override
    public String toString() {
        return "StoredSettings[format=" + format + "]";
    }
}
