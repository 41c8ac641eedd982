package io.headgate.proxy.http2;

/** The reason why an HTTP/2 stream ended prematurely. */
enum Http2AbortReason {
    /** The peer has surely not begun with it: REFUSED_STREAM, or GOAWAY with an earlier last stream. */
    REFUSED,
    /** RST_STREAM. */
    RESET,
    /** What came broke the protocol. */
    MALFORMED,
    /** Trailers came that are longer than ours may be: the peer has done nothing wrong. */
    TRAILERS_TOO_LARGE,
    /** The connection is gone. */
    CONNECTION
}
