package io.headgate.proxy.memory;

/** The purpose of a reservation. */
public enum MemoryUse {
    /** The state of client connections and UDP sessions, with that of TLS and QUIC. */
    CONNECTIONS,
    /** Requests in flight, with their upstream connections. */
    REQUESTS,
    /** Data that a slow receiver has not taken yet. */
    QUEUES,
    /** The receive windows of unfinished request bodies. */
    UPLOADS,
    /** The growth that QUIC may grant to those windows. No measurement shows it until an endpoint slows down. */
    QUIC_WINDOWS,
    /** The compressors of responses in flight. */
    ENCODERS,
    /** Buffered bodies in memory, and their files if the directory is a tmpfs. */
    SPOOLS,
    /** Whole bodies: published events, mirrored and held requests, generated pages. */
    BODIES
}
