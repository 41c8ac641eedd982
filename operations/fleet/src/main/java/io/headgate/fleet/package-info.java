/**
 * Nodes that share a configuration, by way of a {@link io.headgate.store.Store}: what it was at each revision, who the
 * nodes are and what each serves, what one of them does for all, and by which secret they know one another.
 *
 * <p>Two sides stand on it. A node has a {@link io.headgate.fleet.SharedConfigSource}, which follows the store and goes
 * on with what it has when the store is away. Whoever changes the configuration has a {@link
 * io.headgate.fleet.config.ConfigEditor}, which checks the whole of it as a node would.
 *
 * <h2>How to add a loop</h2>
 *
 * <p>Something that one node has to do for all, such as replacing servers that have died, is a {@link
 * io.headgate.fleet.leader.SingletonController}. Give it a name of its own, and hand it to {@code SharedConfigSource}
 * where a node is put together. Put the decision into a class without I/O, and ask that in {@code look}: {@link
 * io.headgate.fleet.leader.SiteFailoverController} is such a loop, and {@code SiteFailureDetector} decides for it.
 *
 * {@snippet lang=java :
 * public final class Replacement implements SingletonController<Dead> {
 *     public String name() {
 *         return "replacement";
 *     }
 *
 *     public List<Dead> look(Sight sight) { // on every node, so that the next one to act has seen the same
 *         return watch.step(sight.nodes(), sight.nowNanos());
 *     }
 *
 *     public void act(Dead server, Turn turn) { // on one node
 *         Address next = machines.start(server.name(), turn.token()); // refuses a token older than one it has seen
 *         List<Address> all = without(server, next); // all that shall be there
 *         turn.change(List.of(new ConfigChange.Endpoints("api", "east", all)), server + " is dead");
 *     }
 * }
 * }
 *
 * <p>The store ends the turn of a node that is gone, and a node that leaves gives it back. A node that was stopped and
 * wakes up later may still believe in its turn. So fence everything that {@code act} does: change the configuration by
 * {@code turn.change}, which fails when another node has the turn, and give {@code turn.token()} to every other system,
 * which has to refuse a token that is older than the newest it has seen.
 *
 * <h2>How to add a change</h2>
 *
 * <p>Programs change the configuration by {@link io.headgate.fleet.config.ConfigChange}s: a site is drained, a pool has
 * other endpoints, an object is put or removed. What a change does not name stays as its author wrote it. A new sort of
 * change is one more record there, and one more case in {@code ConfigChangeApplier}. Build no YAML elsewhere.
 *
 * <h2>How to add keys</h2>
 *
 * <p>Everything is below {@code /headgate/}, one name for each thing, so that a store's owner can let nodes write there
 * and nowhere else. Put new keys below a name that is not in this list, and add it here and to docs/nodes.md:
 *
 * <ul>
 *   <li>{@code config/}: the configuration, see below.
 *   <li>{@code node/NAME}: what a node says of itself, under the lease that ends with it.
 *   <li>{@code roster/NAME}: that a node belongs here, so that it is missed when it is gone.
 *   <li>{@code loop/NAME}: the node whose turn it is, under its lease.
 *   <li>{@code drill/}: drills, their journals and reports; {@code drill} keeps that.
 *   <li>{@code scaling/}: how large pools are, and what their clients want; {@code capacity} keeps that.
 *   <li>{@code sql/}: tables of people's own, with their rows, in a form of their own: {@code state/sql} has it.
 *   <li>{@code datastore/}: which site takes the writes of a database that fails over; {@code datastore} keeps that.
 *   <li>{@code secret/}: by what nodes know one another, and sign cookies. {@code rotations/}: who has changed it.
 * </ul>
 *
 * <p>Values, but for those of tables, are records as JSON, in which nodes of an earlier release skip what they do not
 * know. What belongs to a node that runs goes with its lease; what is to outlive it does not.
 *
 * <h2>Keys of the configuration, below {@code /headgate/config/}</h2>
 *
 * <ul>
 *   <li>{@code head}: the number of the newest revision, and its id. Written last: who follows the configuration waits
 *       for this key.
 *   <li>{@code revisions/NUMBER}: a {@link io.headgate.fleet.config.StoredRevision}.
 *   <li>{@code objects/BATCH/KIND/NAME}: an object, never changed once it is there. A batch is what was written at
 *       once.
 *   <li>{@code all/BATCH/PART}: the list of all objects of the revision with that id, where it has one of its own.
 *   <li>{@code begun/BATCH}: somebody has begun to write a batch and has no revision yet.
 * </ul>
 *
 * <p>One key per object that is overwritten in place would be simpler, but a transaction of etcd's takes 128 keys, so
 * that a larger change would not be atomic. Here objects may be written before, in as many transactions as it takes,
 * and mean nothing until a revision names them; the revision and the head are one transaction, at any size, and so are
 * a few small objects with them. Old revisions stay readable, whatever the store compacts.
 *
 * <h2>What a change costs</h2>
 *
 * <p>With the list of all objects in each revision, one changed host of ten thousand wrote 0.6 MB. So a revision of
 * many says what it has changed, and stands on those before it, up to one with a list: {@link
 * io.headgate.fleet.config.RevisionWriter} says when that is written. A tree of lists that revisions share would do as
 * well, but each change would write a part on each level, some KiB, and nodes would have to ask for them; what has
 * changed comes to them with the revision itself.
 *
 * <p>Releases that know whole lists only can follow as long as there are few objects, or a node of such a release is
 * there.
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>A node that keeps the store asks it as any client does.</b> There is one way to follow a configuration,
 *       whether the store is in the same process, elsewhere, or etcd. When the node's own member ends because its disk
 *       has failed, the node serves on.
 *   <li><b>Health is gossip, not state.</b> Verdicts in the store would need a majority of its members for every
 *       endpoint that dies, which is when the majority may be missing. The store only says who the nodes are.
 *   <li><b>A lost site is a change of the configuration.</b> The loop that takes sites away has no state of its own in
 *       the store: it drains a site as a person would, with a reason. So history, {@code why} and rollback cover it.
 *   <li><b>A slow drain is a moment and a duration.</b> Each node computes from them how many clients have left. Nobody
 *       has to write a hundred revisions, and a loop that ends leaves no site half drained.
 * </ul>
 */
@NullMarked
package io.headgate.fleet;

import org.jspecify.annotations.NullMarked;
