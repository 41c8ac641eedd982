/**
 * Durable entries with private keys, in a directory or in the store. Certificates and DNSSEC each have an
 * {@code EntryNamespace}.
 *
 * <p>{@code DirectoryStorage} serves a standalone node. {@code FleetStorage} serves a node with a store: it opens a
 * {@code StorageSession} for each connection, which feeds the node's {@code EntryMirror}, which in turn feeds the
 * listener and the {@code LocalEntryCopy}. {@code EntryLayout} describes the keys and values in the store.
 * {@code SealingKeys} encrypts private keys, and {@code SealingKeyChoice} decides with which key.
 *
 * <h2>Design notes</h2>
 *
 * <p><b>Nodes repair a store that has lost writes.</b> If a restored or empty store were taken at its word, every node
 * would drop valid certificates, and ordering them again could exhaust the CA's rate limits. But an entry may also be
 * absent because it was deleted while the node was down, and store revisions cannot tell the two cases apart, since a
 * restored store reuses them. Tombstones could, but would have to be kept for ever. Instead, each entry names the
 * session and the commit that wrote it, and each commit records itself as the last of its session: a dotted version
 * vector. An entry of the local copy whose commit the store does not know was lost, and the node writes it back before
 * it passes anything to its listener. Lost deletions are not repeated, because a surplus entry does less harm than a
 * missing one.
 *
 * <p><b>Any node writes lost entries back</b>, because the leader may be a new node without a local copy. The same
 * transaction ends the current leadership, so a writer has still seen every write but its own.
 *
 * <p><b>Commits form a chain.</b> A client reconnects to a restored store without noticing, and its watch then skips
 * revisions. Each commit therefore names its predecessor, and a node that sees a gap reads everything again.
 *
 * <p><b>Keys rotate without a command.</b> The store never has a sealing key, so only the operator can distribute one.
 * Nodes publish the ids of their keys, which is all that the leader needs to know when it can switch.
 */
@NullMarked
package io.headgate.fleet.sealed;

import org.jspecify.annotations.NullMarked;
