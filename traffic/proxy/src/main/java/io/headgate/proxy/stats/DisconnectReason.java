package io.headgate.proxy.stats;

import java.util.List;

/** The reason why a listener closed a client's connection or session early, where no HTTP status records it. */
public enum DisconnectReason {
    /** The required PROXY header is missing or malformed. */
    PROXY_HEADER("proxy-header"),
    /** The connection starts as TLS, but its ClientHello is malformed, ambiguous or too large. */
    CLIENT_HELLO("client-hello"),
    /** No pool matches the SNI name. */
    SERVER_NAME("server-name"),
    /** The PROXY header or ClientHello timed out, or newer connections evicted this one while it was pending. */
    HEAD_TIMEOUT("head-timeout"),
    /** The pool has no endpoint that may be used. */
    NO_ENDPOINT("no-endpoint"),
    /** Every endpoint is at its connection limit. */
    OVERLOADED("overloaded"),
    /** No endpoint that was tried accepted the connection. */
    CONNECT_FAILURE("connect-failure"),
    /** The endpoint turned unhealthy, and its pool has {@code close-when-down}. */
    ENDPOINT_DOWN("endpoint-down"),
    /** The traffic follows a data store that has no writer. */
    NO_WRITER("no-writer"),
    /** The traffic follows a data store with {@code elsewhere: reject}, and the writer is at another site. */
    WRITER_ELSEWHERE("writer-elsewhere"),
    /** The traffic follows a data store, and its endpoint is no longer at the writer's site. */
    WRITER_CHANGED("writer-changed"),
    /** The idle timeout expired. */
    IDLE("idle"),
    /** The UDP session was evicted to make room for a new one. */
    EVICTED("evicted"),
    /** The node was short of memory. */
    MEMORY("memory"),
    /** The drain timeout of a closed listener expired. */
    DRAIN("drain"),
    /** The listener's {@code access} does not allow the client's address. */
    ACCESS_DENIED("access-denied");

    /** The reasons that a tie to a data store causes. Routes count them too. */
    public static final List<DisconnectReason> OF_TIES = List.of(NO_WRITER, WRITER_ELSEWHERE, WRITER_CHANGED);

    private final String code;

    DisconnectReason(String code) {
        this.code = code;
    }

    /** Returns the metric label: lower case with hyphens. */
    public String code() {
        return code;
    }
}
