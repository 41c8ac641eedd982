package io.headgate.proxy.spool;

/** The counters and gauges of a route's buffered bodies. */
public enum BufferCounter {
    /** Request bodies that were read before an endpoint was chosen. */
    REQUESTS,
    /** Responses that had to be stored, because the client was slower than the endpoint. */
    RESPONSES,
    /** Bodies that needed a temporary file. */
    SPILLED,
    /** Requests that were rejected because their body could not be stored. */
    REFUSED,
    /** Responses whose endpoint had to wait for the client, because no more could be stored. */
    THROTTLED,
    /** A gauge. */
    MEMORY_BYTES,
    /** A gauge. */
    FILE_BYTES
}
