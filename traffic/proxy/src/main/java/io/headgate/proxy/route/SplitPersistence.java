package io.headgate.proxy.route;

import io.headgate.balance.RendezvousHash;
import io.headgate.proxy.upstream.Pool;

/**
 * The session persistence of a {@link RouteAction.Split}. A client's pool follows from the hash of its key, the
 * weights and the pools' health, so nodes share no state and no secret.
 *
 * @param key a cookie holds a random identifier, which the proxy generates for a client without one
 * @param cookieAttributes the text after such a cookie's value, without {@code Secure}; otherwise empty
 * @param pools over the pools of the split, in their order
 */
public record SplitPersistence(Pool.HashKey key, String cookieAttributes, RendezvousHash pools) {}
