package io.headgate.delivery.send;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.SigningSecret;
import io.headgate.store.Bytes;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The signed request of one attempt, as Standard Webhooks specifies it. Nothing in the event is trusted, because a
 * Kafka producer may have written it.
 *
 * @param headers all header lines but {@code host}, each with its CRLF; in ASCII
 */
record WebhookRequest(String headers, Bytes body) {
    private static final String HMAC = "HmacSHA256";
    private static final HexFormat PERCENT = HexFormat.of().withPrefix("%").withUpperCase();
    private static final Pattern TOKEN = Pattern.compile("[-!#$%&'*+.^_`|~0-9A-Za-z]+");

    /** A dot separates the id from the other signed parts, and a receiver would trim a space. */
    private static final String ENCODED_IN_ID = "%. ";

    /** The headers that frame or route a request, that Headgate sets, or that a server trusts to identify a client. */
    private static final Set<String> RESERVED = Set.of(
            "authorization",
            "connection",
            "content-length",
            "content-type",
            "cookie",
            "event-key",
            "event-type",
            "expect",
            "forwarded",
            "host",
            "http2-settings",
            "keep-alive",
            "proxy",
            "te",
            Event.TRACEPARENT,
            Event.TRACESTATE,
            "trailer",
            "transfer-encoding",
            "upgrade",
            "user-agent",
            "x-real-ip");

    private static final List<String> RESERVED_PREFIXES =
            List.of("client-cert", "headgate-", "proxy-", "webhook-", "x-forwarded-");

    /** Builds the request, with a signature for each secret that has not expired at {@code nowMillis}. */
    static WebhookRequest of(EventId id, Event event, List<SigningSecret> secrets, long nowMillis) {
        String webhookId = event.id().isEmpty() ? id.toString() : encode(event.id(), ENCODED_IN_ID);
        String timestamp = Long.toString(nowMillis / 1000);
        var signatures = new StringJoiner(" ");
        for (SigningSecret secret : secrets) {
            if (nowMillis < secret.expiresMillis()) {
                signatures.add("v1," + sign(secret.key(), webhookId + "." + timestamp + ".", event.body()));
            }
        }
        var lines = new StringBuilder(512);
        add(lines, "user-agent", "headgate");
        add(lines, "content-length", Integer.toString(event.body().size()));
        addUnlessEmpty(lines, "content-type", event.contentType());
        add(lines, "webhook-id", webhookId);
        add(lines, "webhook-timestamp", timestamp);
        addUnlessEmpty(lines, "webhook-signature", signatures.toString());
        if (!event.id().isEmpty()) {
            add(lines, "headgate-event-id", id.toString());
        }
        addUnlessEmpty(lines, "event-type", event.type());
        addUnlessEmpty(lines, "event-key", event.key());
        for (Event.Header header : event.headers()) {
            if (isForwarded(header.name())) {
                add(lines, header.name().toLowerCase(Locale.ROOT), header.value());
            }
        }
        return new WebhookRequest(lines.toString(), event.body());
    }

    WebhookRequest with(CredentialHeader credential) {
        return credential.line().isEmpty() ? this : new WebhookRequest(headers + credential.line(), body);
    }

    /** Returns this request with the headers of a trace context; {@code tracestate} may be empty. */
    WebhookRequest inTrace(String traceparent, String tracestate) {
        var lines = new StringBuilder(headers);
        add(lines, Event.TRACEPARENT, traceparent);
        addUnlessEmpty(lines, Event.TRACESTATE, tracestate);
        return new WebhookRequest(lines.toString(), body);
    }

    /** The headers, and the body of a token request, may contain credentials. */
    @Override
    public String toString() {
        return "WebhookRequest[" + body.size() + " bytes]";
    }

    private static String sign(Bytes key, String prefix, Bytes body) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key.toArray(), HMAC));
            mac.update(prefix.getBytes(US_ASCII));
            mac.update(body.buffer());
            return Base64.getEncoder().encodeToString(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK implements " + HMAC, e);
        }
    }

    private static boolean isForwarded(String name) {
        // CGI and the frameworks that follow it read webhook_id as webhook-id.
        String alias = name.toLowerCase(Locale.ROOT).replace('_', '-').replace('.', '-');
        return TOKEN.matcher(name).matches()
                && !RESERVED.contains(alias)
                && RESERVED_PREFIXES.stream().noneMatch(alias::startsWith);
    }

    private static void addUnlessEmpty(StringBuilder lines, String name, String value) {
        if (!value.isEmpty()) {
            add(lines, name, value);
        }
    }

    private static void add(StringBuilder lines, String name, String value) {
        lines.append(name).append(": ").append(encode(value.strip(), "")).append("\r\n");
    }

    /** Percent-encodes the UTF-8 bytes that are not printable ASCII, and the characters of {@code more}. */
    private static String encode(String text, String more) {
        byte[] bytes = text.getBytes(UTF_8);
        var encoded = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] < ' ' || bytes[i] > '~' || more.indexOf(bytes[i]) >= 0) {
                PERCENT.formatHex(encoded, bytes, i, i + 1);
            } else {
                encoded.append((char) bytes[i]);
            }
        }
        return encoded.toString();
    }
}
