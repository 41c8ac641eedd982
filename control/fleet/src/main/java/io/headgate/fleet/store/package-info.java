/**
 * A feature's access to the fleet's store.
 *
 * <p>A node has one store client. A feature gets it as a {@code StoreAddress}, and opens a handle for a few requests or
 * for as long as it likes. To keep local state equal to the store's, it implements a {@code FollowerProtocol}, which a
 * {@code StoreFollower} runs.
 *
 * <h2>Design notes</h2>
 *
 * <p>A follower both watches and polls. A watch delivers changes at once, but is quiet when the store is unreachable or
 * was restored to an earlier revision. A poll notices both.
 *
 * <p>A poll must not read a key of every node, or the store's load grows with the square of the fleet. Follow such keys
 * with a {@code RangeMirror}, and do not rewrite them periodically.
 *
 * <p>Each feature has its own follower and thread, so that reading thousands of certificates cannot delay a drain.
 */
@NullMarked
package io.headgate.fleet.store;

import org.jspecify.annotations.NullMarked;
