package io.headgate.proxy.template;

import io.headgate.proxy.template.Template.Phase;

/** The variables of templates. */
public enum Variable {
    CLIENT("client", Content.TOKEN),
    CLIENT_PORT("client-port", Content.TOKEN),
    PEER("peer", Content.TOKEN),
    PROXY_PROTOCOL_ADDRESS("proxy-protocol-address", Content.TOKEN),
    PROXY_PROTOCOL_PORT("proxy-protocol-port", Content.TOKEN),
    HOST("host", Content.TOKEN),
    AUTHORITY("authority", Content.TOKEN),
    SCHEME("scheme", Content.TOKEN),
    LOCAL_ADDRESS("local-address", Content.TOKEN),
    PORT("port", Content.TOKEN),
    PROTOCOL("protocol", Content.TEXT),
    METHOD("method", Content.TEXT),
    PATH("path", Content.PATH),
    DECODED_PATH("decoded-path", Content.DECODED_PATH),
    QUERY("query", Content.QUERY),
    QUERY_WITH_MARK("?query", Content.MARKED_QUERY),
    QUERY_WITH_AMPERSAND("&query", Content.QUERY),
    URI("uri", Content.TARGET),
    ENCODED_URI("encoded-uri", Content.TOKEN),
    ESCAPED_PATH("escaped-path", Content.PATH),
    REST("rest", Content.PATH),
    REQUEST_ID("request-id", Content.TEXT),
    TRACE_ID("trace-id", Content.TOKEN),
    SPAN_ID("span-id", Content.TOKEN),
    TIME("time", Content.TOKEN),
    TIME_LOCAL("time-local", Content.TEXT),
    TIME_ISO("time-iso", Content.TEXT),
    HOSTNAME("hostname", Content.TEXT),
    TLS_VERSION("tls-version", Content.TEXT),
    TLS_CIPHER("tls-cipher", Content.TEXT),
    CERTIFICATE_VERIFY("client-certificate.verify", Content.TEXT),
    CERTIFICATE_SUBJECT("client-certificate.subject", Content.TEXT),
    CERTIFICATE_COMMON_NAME("client-certificate.common-name", Content.TEXT),
    CERTIFICATE_ISSUER("client-certificate.issuer", Content.TEXT),
    CERTIFICATE_SANS("client-certificate.sans", Content.TEXT),
    CERTIFICATE_SERIAL("client-certificate.serial", Content.TEXT),
    CERTIFICATE_FINGERPRINT("client-certificate.fingerprint", Content.TEXT),
    CERTIFICATE_EXPIRY("client-certificate.expiry", Content.TEXT),
    CERTIFICATE_PEM("client-certificate.pem", Content.TEXT),
    CERTIFICATE_DER("client-certificate.der", Content.TEXT),
    USER("auth.user", Content.TEXT),
    CLAIM("auth.claim.", Content.TEXT),
    HEADER("header.", Content.TEXT),
    PARAMETER("query.", Content.FORM_VALUE),
    COOKIE("cookie.", Content.TEXT),
    NAMED_GROUP("capture.", Content.PATH),
    /** Its value consists of literals and of other variables, each with its own content. */
    MAP("map.", Content.TEXT),
    STATUS("status", Phase.RESPONSE),
    RESPONSE_HEADER("response-header.", Phase.RESPONSE),
    ENDPOINT("endpoint", Phase.RESPONSE),
    DURATION("duration", Phase.RESPONSE),
    CACHE_STATUS("cache.status", Phase.RESPONSE),
    CACHE_DETAIL("cache.detail", Phase.RESPONSE),
    REQUEST_LINE("request-line", Phase.LOG),
    REQUEST_BYTES("request-bytes", Phase.LOG),
    RESPONSE_BYTES("response-bytes", Phase.LOG),
    LISTENER("listener", Phase.LOG),
    ROUTE("route", Phase.LOG),
    POOL("pool", Phase.LOG),
    ENDPOINT_STATUS("endpoint-status", Phase.LOG),
    ENDPOINT_HEADER("endpoint-header.", Phase.LOG),
    ENDPOINT_DURATION("endpoint-duration", Phase.LOG),
    FIRST_BYTE("first-byte", Phase.LOG),
    /** {@code 1} to {@code 9}, which have no common spelling. */
    GROUP("", Content.PATH);

    /** The syntax of a value, which decides how it is escaped in a URL. */
    enum Content {
        /** An address, name or number that Headgate has generated or validated, or text that it has escaped. */
        TOKEN,
        /** Any bytes. */
        TEXT,
        /** A percent-encoded part of a path. */
        PATH,
        /** A part of a path in which only the slash is special. */
        DECODED_PATH,
        /** A part of a query, as it was sent. */
        QUERY_PART,
        /** A whole query, without its question mark. */
        QUERY,
        /** A question mark and a whole query, or nothing. */
        MARKED_QUERY,
        /** A path, and perhaps a question mark and a query. */
        TARGET,
        /** The value of a query parameter as it was sent. */
        FORM_VALUE
    }

    private final String spelling;
    private final Content content;
    private final Phase phase;

    Variable(String spelling, Content content) {
        this.spelling = spelling;
        this.content = content;
        phase = Phase.REQUEST;
    }

    Variable(String spelling, Phase phase) {
        this.spelling = spelling;
        content = Content.TEXT;
        this.phase = phase;
    }

    /** Returns the first phase in which it has a value. */
    public Phase phase() {
        return phase;
    }

    /** Returns whether its value comes from {@link LateValues} once the request's head is gone. */
    boolean isLate() {
        return phase != Phase.REQUEST || isOfUser();
    }

    boolean isGroup() {
        return this == GROUP || this == NAMED_GROUP;
    }

    /** Returns the name in a template. One that ends in a dot is followed by an argument. */
    String spelling() {
        return spelling;
    }

    Content content() {
        return content;
    }

    boolean takesArgument() {
        return spelling.endsWith(".");
    }

    /**
     * Returns whether the value is unavailable to a route's conditions. The path is, because a condition on it has to
     * see all its readings.
     */
    public boolean needsRoute() {
        return switch (this) {
            case PATH,
                    ESCAPED_PATH,
                    REST,
                    REQUEST_ID,
                    TRACE_ID,
                    SPAN_ID,
                    TIME,
                    TIME_LOCAL,
                    TIME_ISO,
                    USER,
                    CLAIM,
                    NAMED_GROUP,
                    GROUP -> true;
            default -> false;
        };
    }

    boolean isOfMachine() {
        return this == HOSTNAME || this == TIME_LOCAL || this == TIME_ISO;
    }

    public boolean isOfUser() {
        return this == USER || this == CLAIM;
    }

    boolean isOfClientCertificate() {
        return spelling.startsWith("client-certificate.");
    }

    /** Returns whether the value includes the character that separates it from a path or from other parameters. */
    boolean hasQueryDelimiter() {
        return this == URI || this == QUERY_WITH_MARK || this == QUERY_WITH_AMPERSAND;
    }

    /** Returns whether the value can only be a name or port under which the client has reached this proxy. */
    boolean isOwnAddress() {
        return this == HOST || this == AUTHORITY || this == PORT;
    }
}
