package io.headgate.configuration.rollout;

import com.fasterxml.jackson.annotation.JsonValue;
import io.headgate.configuration.yaml.ConfigKeyword;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A kind of evidence against a change. Its word is stored, and is used in the configuration and on the command line.
 */
public enum RolloutSignal implements ConfigKeyword {
    SERVER_ERRORS("5xx"),
    /** Responses with a 4xx status other than 404. */
    CLIENT_ERRORS("4xx"),
    /** Responses with the status 404, and requests that match no host or route. */
    NOT_FOUND("not-found"),
    /** Responses with a 3xx status other than 304. */
    REDIRECTS("3xx"),
    LATENCY("latency"),
    RETRIES("retries"),
    /** Connections that are rejected, fail their TLS handshake, or end without a request. */
    CONNECTIONS("connections"),
    /** Clients of a tcp or udp listener that reach no endpoint. */
    LAYER4("layer4"),
    /** DNS queries that get an error or no data. */
    DNS("dns"),
    /** A pool has no healthy endpoint at a site. */
    HEALTH("health"),
    /** A name no longer has a valid certificate. */
    CERTIFICATE("certificate"),
    /** An address that had clients is no longer bound. */
    LISTENER("listener"),
    READINESS("readiness");

    private final String word;

    RolloutSignal(String word) {
        this.word = word;
    }

    @JsonValue
    @Override
    public String word() {
        return word;
    }

    /** Lists all words, for messages. */
    public static String words() {
        return Arrays.stream(values()).map(RolloutSignal::word).collect(Collectors.joining(", "));
    }

    /** Returns the signal with this word. */
    public static Optional<RolloutSignal> of(String word) {
        return Arrays.stream(values())
                .filter(signal -> signal.word.equals(word))
                .findFirst();
    }

    @Override
    public String toString() {
        return word;
    }
}
