package io.headgate.proxy.stats;

import java.util.List;

/** The reason why a listener closed a client's connection or session early, where no HTTP status records it. */
public enum DisconnectReason {
    /** What had to be a PROXY header is none. */
    PROXY_HEADER("proxy-header"),
    /** What begins like TLS is not a whole, unambiguous ClientHello. */
    CLIENT_HELLO("client-hello"),
    /** The name asked for has no pool. */
    SERVER_NAME("server-name"),
    /** PROXY header or ClientHello took too long, or gave way to newer ones. */
    HEAD_TIMEOUT("head-timeout"),
    /** The pool has no endpoint that may be used. */
    NO_ENDPOINT("no-endpoint"),
    /** Every endpoint has as many connections as it may have. */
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
    /** Silent for too long. */
    IDLE("idle"),
    /** A session that made room for a new one. */
    EVICTED("evicted"),
    /** The time to end after the listener was closed was over. */
    DRAIN("drain");

    /** The reasons that a tie to a data store causes. Routes count them too. */
    public static final List<DisconnectReason> OF_TIES = List.of(NO_WRITER, WRITER_ELSEWHERE, WRITER_CHANGED);

    private final String code;

    DisconnectReason(String code) {
        this.code = code;
    }

    /** Lower case with hyphens. */
    public String code() {
        return code;
    }
}
