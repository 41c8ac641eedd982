package io.headgate.tracing.otlp;

/** The attributes of the spans of requests. */
enum SpanAttribute {
    METHOD("http.request.method"),
    ORIGINAL_METHOD("http.request.method_original"),
    RESEND_COUNT("http.request.resend_count"),
    STATUS("http.response.status_code"),
    HTTP_ROUTE("http.route"),
    RPC_SYSTEM("rpc.system.name"),
    RPC_STATUS("rpc.response.status_code"),
    ERROR_TYPE("error.type"),
    SCHEME("url.scheme"),
    PATH("url.path"),
    QUERY("url.query"),
    URL("url.full"),
    SERVER_ADDRESS("server.address"),
    SERVER_PORT("server.port"),
    CLIENT_ADDRESS("client.address"),
    PEER_ADDRESS("network.peer.address"),
    PEER_PORT("network.peer.port"),
    PROTOCOL_NAME("network.protocol.name"),
    PROTOCOL_VERSION("network.protocol.version"),
    USER_AGENT("user_agent.original"),
    LISTENER("headgate.listener"),
    HOST("headgate.host"),
    ROUTE("headgate.route"),
    POOL("headgate.pool"),
    ENDPOINT("headgate.endpoint"),
    REASON("headgate.reason"),
    DETAIL("headgate.detail"),
    CACHE_STATUS("headgate.cache.status"),
    CACHE_DETAIL("headgate.cache.detail"),
    REQUEST_ID("headgate.request_id");

    private final String key;

    SpanAttribute(String key) {
        this.key = key;
    }

    String key() {
        return key;
    }
}
