/**
 * HTTP/3 for clients (RFC 9114), on the connections of {@code io.headgate.proxy.quic}.
 *
 * <p>Netty's codec runs the control streams and decodes all that a client sends. A request's fields then become an
 * HTTP/1 head as for HTTP/2, so everything after that is the same for all versions. Responses are encoded straight from
 * their heads. QPACK has no dynamic table in either direction, so no stream waits for another.
 */
@NullMarked
package io.headgate.proxy.http3;

import org.jspecify.annotations.NullMarked;
