package io.headgate.node.transfer;

import io.headgate.base.Json;
import io.headgate.dns.transfer.NodeOffers;
import io.headgate.dns.transfer.RestoredSerial;
import io.headgate.dns.transfer.SerialAssignment;
import io.headgate.dns.transfer.SerialElection;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.replica.BackupRestore;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the serials of a fleet. Each node publishes its {@link NodeOffers} under its lease, and reads the assigned
 * serials. A node whose content wins the {@link SerialElection} leads only for the write: a leader that stayed might
 * lack the next content, or be the next node to fail. Confined to the controllers' thread.
 */
final class SerialController implements SingletonController<List<SerialController.Write>> {
    private static final String SERIALS = "/headgate/transfers/v1/serials/";
    private static final String OFFERS = "/headgate/transfers/v1/offers/";
    private static final KeyRange SERIAL_KEYS = KeyRange.prefix(Bytes.of(SERIALS));

    /** Stays below etcd's limit of 128 operations in a transaction, with a comparison for each write. */
    private static final int MAX_WRITES = 50;

    /** The node's side. Its methods do not block. */
    interface Owner {
        /** Returns null until the node's contents are known. */
        @Nullable
        NodeOffers offers();

        /** See {@link SerialElection#isSettled}. */
        boolean isSettled();

        /** Merges the store's assignments, and returns the latest that the node has seen, by zone. */
        Map<String, SerialAssignment> learn(Map<String, SerialAssignment> stored);
    }

    /** @param replaced the modification revision of the zone's key; 0 if it has none */
    record Write(String zone, long replaced, SerialAssignment next) {}

    private final Owner owner;

    SerialController(Owner owner) {
        this.owner = owner;
    }

    @Override
    public String name() {
        return "zone-serials";
    }

    @Override
    public List<KeyRange> watchedKeys() {
        return List.of(SERIAL_KEYS);
    }

    @Override
    public List<List<Write>> observe(ControllerContext context) {
        NodeOffers own = owner.offers();
        if (own == null) {
            return List.of();
        }
        Store store = context.store();
        long published = publish(store, own, context.lease());
        long nowSeconds = context.now().getEpochSecond();
        Map<String, Long> revisions = new HashMap<>();
        Map<String, SerialAssignment> stored = new HashMap<>();
        for (KeyValue found : store.range(SERIAL_KEYS, 0)) {
            String zone = found.key().text().substring(SERIALS.length());
            revisions.put(zone, found.modRevision());
            parse(found, SerialAssignment.class).ifPresent(assignment -> stored.put(zone, assignment));
        }
        Map<String, SerialAssignment> known = owner.learn(stored);
        var election = new SerialElection(own, new FleetOffers(store), owner.isSettled());
        List<Write> writes = new ArrayList<>();
        for (String zone : own.zones().keySet()) {
            long assigned = revisions.getOrDefault(zone, 0L);
            // A restore skips revisions. The nodes that knew the later serials may have been lost with the store.
            SerialAssignment next = Optional.ofNullable(stored.get(zone))
                    .filter(_ -> published - assigned >= BackupRestore.SKIPPED_REVISIONS)
                    .map(restored -> RestoredSerial.after(restored, nowSeconds))
                    .filter(raised -> raised.supersedes(known.get(zone)))
                    .orElseGet(() -> election.decide(zone, stored.get(zone), known.get(zone), nowSeconds));
            if (next != null && writes.size() < MAX_WRITES) {
                writes.add(new Write(zone, assigned, next));
            }
        }
        return writes.isEmpty() ? List.of() : List.of(writes);
    }

    /** Returns the revision at which the offers were written. */
    private static long publish(Store store, NodeOffers own, long lease) {
        Bytes key = Bytes.of(OFFERS + own.node());
        Bytes value = Bytes.of(Json.line(own));
        return store.get(key)
                .filter(found -> found.lease() == lease && found.value().equals(value))
                .map(KeyValue::modRevision)
                .orElseGet(() -> store.put(key, value, lease));
    }

    /** The watch delivers the new serials to this node like to every other. */
    @Override
    public void act(List<Write> writes, LeaderLease lease) {
        lease.write(transaction -> {
            for (Write write : writes) {
                Bytes key = Bytes.of(SERIALS + write.zone);
                if (transaction.get(key).map(KeyValue::modRevision).orElse(0L) == write.replaced) {
                    transaction.put(key, Bytes.of(Json.line(write.next)));
                }
            }
        });
        lease.resign();
    }

    private static <T> Optional<T> parse(KeyValue found, Class<T> type) {
        return UnparsableRecordException.tryParse(
                found, value -> Objects.requireNonNull(Json.read(value.toArray(), type)));
    }

    /** Reads the offers of all nodes at most once. */
    private static final class FleetOffers implements Supplier<List<NodeOffers>> {
        private final Store store;
        private @Nullable List<NodeOffers> all;

        FleetOffers(Store store) {
            this.store = store;
        }

        @Override
        public List<NodeOffers> get() {
            if (all == null) {
                all = store.range(KeyRange.prefix(Bytes.of(OFFERS)), 0).stream()
                        .flatMap(found -> parse(found, NodeOffers.class).stream())
                        .toList();
            }
            return all;
        }
    }
}
