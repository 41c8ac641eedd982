package io.headgate.proxy.stats;

/** The states of the HTTP client connections, as nginx counts them. Each worker adds its own in turn. */
public final class ConnectionActivity {
    /** The connections that have sent a part of a request's head. */
    public int reading;

    /** The requests between their head and the end of their response. An HTTP/2 connection may have several. */
    public int writing;

    /** The connections that wait for a request. */
    public int waiting;
}
