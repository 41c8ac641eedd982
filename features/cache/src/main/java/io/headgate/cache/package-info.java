/**
 * The response cache: a shared HTTP cache as in RFC 9111, one for each node.
 *
 * <p>{@code filter} serves the requests of a route from {@code store}, which decides what stays in {@code memory} and
 * writes it through to {@code disk}. {@code policy} has the rules of HTTP, {@code purge} the record of purges, and
 * {@code node} makes all that a part of a node. Start reading at {@code CachedRequest}.
 */
@NullMarked
package io.headgate.cache;

import org.jspecify.annotations.NullMarked;
