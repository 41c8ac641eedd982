/**
 * Carries purges to all nodes of a fleet, through ordinary keys in the store.
 *
 * <pre>
 * /headgate/cache/head           the position of the last entry
 * /headgate/cache/purges/NUMBER  an entry: the purges of one or more requests, and the id of the previous entry
 * /headgate/cache/acks/NODE      the position up to which a node has applied the entries and settled its journal
 * </pre>
 *
 * A node watches the head, and applies the entries after its own position. If they do not lead from that position to
 * the head, because they were pruned or the store was restored or replaced, it purges everything.
 *
 * <h2>Design notes</h2>
 *
 * Acknowledgements have no lease: a node that is cut off keeps serving, so it must stay pending. It also keeps using
 * its cache, because a cache matters most in an outage. The command that waits reports that node instead.
 */
@NullMarked
package io.headgate.cache.fleet;

import org.jspecify.annotations.NullMarked;
