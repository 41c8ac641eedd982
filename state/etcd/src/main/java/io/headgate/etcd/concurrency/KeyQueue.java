package io.headgate.etcd.concurrency;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.store.Bytes;
import io.headgate.store.Compare;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Operation;
import io.headgate.store.Operation.Order;
import io.headgate.store.Response;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The keys of one lock or election, and the operations on them. Each participant has the key {@code NAME/LEASE}, with
 * the lease id in hexadecimal. The key with the lowest creation revision holds the lock or leads.
 */
public record KeyQueue(Bytes name) {
    KeyRange range() {
        return KeyRange.prefix(append("/"));
    }

    Bytes key(long lease) {
        return append("/" + Long.toString(lease, 16));
    }

    private Bytes append(String suffix) {
        var key = ByteBuffer.allocate(name.size() + suffix.length());
        name.copyTo(key);
        return Bytes.wrap(key.put(suffix.getBytes(US_ASCII)).array());
    }

    /** Reads the key at the head of the queue, with its value. */
    public Operation.Range head() {
        return byCreation(Order.ASCENDING, /* keysOnly= */ false, /* maxCreateRevision= */ 0);
    }

    /** Reads the key directly ahead of the one that was created at this revision. */
    Operation.Range predecessor(long createRevision) {
        return byCreation(Order.DESCENDING, /* keysOnly= */ true, createRevision - 1);
    }

    /** Creates a lease's key unless it exists. The last two responses are that key and the head of the queue. */
    Operation.Txn enqueue(long lease, Bytes value) {
        Bytes key = key(lease);
        Operation own = Operation.Range.of(KeyRange.of(key));
        Operation head = byCreation(Order.ASCENDING, /* keysOnly= */ true, /* maxCreateRevision= */ 0);
        return new Operation.Txn(createdAt(key, 0), List.of(put(key, value, lease), own, head), List.of(own, head));
    }

    /** Replaces the value of a key if it still has this creation revision. */
    public static Operation.Txn update(Bytes key, long createRevision, Bytes value, long lease) {
        return new Operation.Txn(createdAt(key, createRevision), List.of(put(key, value, lease)), List.of());
    }

    /** Deletes a key if it still has this creation revision. */
    public static Operation.Txn remove(Bytes key, long createRevision) {
        Operation delete = new Operation.DeleteRange(KeyRange.of(key), /* previous= */ false);
        return new Operation.Txn(createdAt(key, createRevision), List.of(delete), List.of());
    }

    /** Returns the first key in the response to a range. */
    public static Optional<KeyValue> first(Response ranged) {
        return ((Response.Ranged) ranged).keyValues().stream().findFirst();
    }

    private Operation.Range byCreation(Order order, boolean keysOnly, long maxCreateRevision) {
        return new Operation.Range(
                range(),
                /* revision= */ 0,
                /* limit= */ 1,
                order,
                Operation.Target.CREATE_REVISION,
                keysOnly,
                /* countOnly= */ false,
                /* minModRevision= */ 0,
                /* maxModRevision= */ 0,
                /* minCreateRevision= */ 0,
                maxCreateRevision);
    }

    private static Operation.Put put(Bytes key, Bytes value, long lease) {
        return new Operation.Put(
                key, value, lease, /* previous= */ false, /* ignoreValue= */ false, /* ignoreLease= */ false);
    }

    private static List<Compare> createdAt(Bytes key, long revision) {
        return List.of(
                new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.Subject.CreateRevision(revision)));
    }
}
