package io.headgate.proxy.stats;

/** The reason why a UDP listener lost a datagram. */
public enum DropReason {
    NO_ENDPOINT("no-endpoint", "the pool has no usable endpoint"),
    NO_WRITER("no-writer", "the data store that the pool follows has no writer"),
    WRITER_ELSEWHERE("writer-elsewhere", "the data store that the pool follows has its writer at another site"),
    OVERLOADED("overloaded", "every endpoint is at its limit. Raise the pool's limits.connections and limits.requests"),
    UNREACHABLE("unreachable", "an endpoint's port is closed, or there is no route to it"),
    NO_SOCKET("no-socket", "no socket could be opened for a new client. Raise the limit of open files"),
    MEMORY("memory", "the node is short of memory, and opens no further sessions"),
    EVICTED("evicted", "sessions were evicted while awaiting a reply. Raise the listener's limits.connections"),
    RECEIVE_BUFFER("receive-buffer", "the kernel's receive buffer overflowed. Raise net.core.rmem_max, or add workers"),
    SEND_BUFFER("send-buffer", "they arrive faster than the network accepts them"),
    TOO_LARGE("too-large", "they exceed the maximum size for their destination"),
    SEND_ERROR("send-error", "the kernel rejected replies to a client. Check the routes and the firewall"),
    DRAIN("drain", "the listener is closing"),
    ACCESS_DENIED("access-denied", "the listener's access does not allow the client's address");

    private final String code;
    private final String explanation;

    DropReason(String code, String explanation) {
        this.code = code;
        this.explanation = explanation;
    }

    /** Returns the metric label: lower case with hyphens. */
    public String code() {
        return code;
    }

    /** Returns the cause and, if there is one, the remedy, for the log. */
    public String explanation() {
        return explanation;
    }
}
