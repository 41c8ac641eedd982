/**
 * Converts between the store's state and etcd's snapshots: {@link io.headgate.etcd.snapshot.EtcdSnapshot} imports one,
 * and {@link io.headgate.etcd.snapshot.EtcdExport} writes one. Both stream, so the data may be larger than the heap.
 *
 * <h2>etcd's database</h2>
 *
 * <p>A snapshot is a bbolt file followed by its SHA-256. Numbers are big-endian, and messages are protocol buffers.
 * These buckets hold data that another cluster can use (sizes in bytes):
 *
 * <pre>
 * key        revision 8, "_", sub-revision 8, "t" for a delete: a KeyValue, which for a delete has only the key
 * lease      id 8: a Lease, with the fields 1 id, 2 granted TTL, 3 remaining TTL
 * meta       scheduledCompactRev, finishedCompactRev: a revision in the format of the bucket key
 * auth       authEnabled: 1 or 0; authRevision: 8
 * authUsers  name: a User, with a bcrypt hash
 * authRoles  name: a Role
 * alarm      an AlarmMember: no value
 * </pre>
 *
 * <p>etcd records a compaction before it removes the superseded versions, so a file may still contain some. From 3.5.16
 * and 3.4.34 on, a delete in the compacted revision itself is kept.
 *
 * <p>An entry of {@code key} with an empty value stands for a revision without changes. {@code etcdutl snapshot restore
 * --bump-revision} writes one at the new revision, and an export writes one for each such revision of the store.
 */
@NullMarked
package io.headgate.etcd.snapshot;

import org.jspecify.annotations.NullMarked;
