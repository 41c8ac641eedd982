package io.headgate.http;

/** The method that delimits a message's body (RFC 9112, section 6.3). Exactly one applies to each message. */
public enum BodyFraming {
    /** There is no content: the next message starts right after the head. */
    NONE,
    /** {@link MessageHead#contentLength()} bytes follow; that may be 0. */
    LENGTH,
    /** Chunks follow; {@link ChunkedScanner} finds their end. */
    CHUNKED,
    /** Everything up to the end of the connection; responses only. */
    UNTIL_CLOSE
}
