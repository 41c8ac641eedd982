/**
 * What a connection says before its own protocol begins: who it is from ({@link
 * io.headgate.preamble.ProxyProtocolHeader}) and which name it asks for ({@link io.headgate.preamble.ClientHello}).
 * Bytes in, facts out; no socket, no clock, nothing kept between two calls.
 *
 * <h2>What the caller does</h2>
 *
 * <ol>
 *   <li>Keeps what has been received and calls {@code read} with all of it, again with more while the answer is {@code
 *       Incomplete}. Neither reader asks for more than its {@code MAX_BYTES}, so that is all a stranger can make one
 *       hold.
 *   <li>Gives up after a time of its own choosing: time is not known here.
 *   <li>Believes a PROXY header only of a peer it trusts. Whoever may send one can claim to be anybody.
 * </ol>
 *
 * {@snippet :
 * switch (ClientHello.read(bytes, 0, received)) {
 *     case ClientHello.Incomplete() -> {} // and again with more bytes
 *     case ClientHello.Complete(var name) -> connect(name.isEmpty() ? otherwise : pools.get(name));
 *     case ClientHello.Malformed(var why) -> close(why);
 * }
 * }
 */
@NullMarked
package io.headgate.preamble;

import org.jspecify.annotations.NullMarked;
