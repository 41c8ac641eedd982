/**
 * Parsers for what a connection sends before its application protocol: the PROXY protocol header with the client's
 * address ({@code ProxyProtocolHeader}), and the server name in a TLS ClientHello ({@code ClientHello}). They use no
 * socket or clock, and keep no state between calls.
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Buffer the received bytes and call {@code read} with all of them, and again with more while the result is
 *       {@code Incomplete}. Neither parser needs more than its {@code MAX_BYTES}, which bounds the memory that an
 *       untrusted client can occupy.
 *   <li>Enforce a timeout.
 *   <li>Accept a PROXY header only from a trusted peer, because its sender can claim any address.
 * </ol>
 *
 * {@snippet :
 * switch (ClientHello.read(bytes, 0, received)) {
 *     case ClientHello.Incomplete() -> {} // call again with more bytes
 *     case ClientHello.Complete(var name) -> connect(name.isEmpty() ? defaultPool : pools.get(name));
 *     case ClientHello.Malformed(var reason) -> close(reason);
 * }
 * }
 */
@NullMarked
package io.headgate.preamble;

import org.jspecify.annotations.NullMarked;
