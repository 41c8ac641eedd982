package io.headgate.fleet.leader;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.io.Serial;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node's leadership of a {@link SingletonController}. It is stored under the controller's name with the node's own
 * lease, so it ends with the node, and another node takes over. Confined to one thread.
 *
 * <p>A node can lose its leadership without noticing, for example while its process is paused. Every action of a leader
 * is therefore fenced. Store writes use {@link #change}, or a transaction that begins with {@link #check}. External
 * systems, such as a program that starts machines, receive the {@link #token}.
 */
public final class LeaderLease {
    private static final String ROOT = "/headgate/loop/";

    /** The suffix of the key that names a node while it replaces the key of its earlier process. */
    private static final String RESERVATION = ":next";

    /** The prefix of a controller's author name. Names of users and tokens cannot contain a colon. */
    private static final String AUTHOR = "loop:";

    private final Store store;
    private final String controller;
    private final String node;
    private final KeyValue held;
    private final Instant now;

    private LeaderLease(Store store, String controller, String node, KeyValue held, Instant now) {
        this.store = store;
        this.controller = controller;
        this.node = node;
        this.held = held;
        this.now = now;
    }

    /** Thrown when this node is no longer the leader. The fenced operation was not applied. */
    public static final class LostException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private LostException(String controller, String node) {
            super(node + " no longer holds the leader lease for " + controller, null, false, false);
        }
    }

    private static Bytes key(String controller) {
        return Bytes.of(ROOT + controller);
    }

    /**
     * Returns this node's leader lease, and acquires it if it is free. A key left by an earlier process of this node is
     * replaced at once, without waiting for its lease to expire.
     *
     * @param controller the name of the controller, or a distinct name for another exclusive activity
     * @param node the candidate's name, unique among the running candidates
     * @param lease the candidate's store lease
     * @param now the time to record in the history
     * @return null if another node is the leader
     */
    public static @Nullable LeaderLease tryAcquire(
            Store store, String controller, String node, long lease, Instant now) {
        Bytes key = key(controller);
        Bytes reservation = key(controller + RESERVATION);
        Optional<KeyValue> holder = store.get(key);
        if (holder.isPresent()
                && holder.get().lease() != lease
                && holder.get().value().equals(Bytes.of(node))) {
            reserve(store, holder.get(), reservation, lease);
            holder = Optional.empty();
        }
        if (holder.isEmpty()) {
            boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                Optional<Bytes> reservedFor = transaction.get(reservation).map(KeyValue::value);
                boolean isFree = transaction.get(key).isEmpty()
                        && reservedFor.map(Bytes.of(node)::equals).orElse(true);
                if (isFree) {
                    transaction.put(key, Bytes.of(node), lease);
                }
                if (reservedFor.equals(Optional.of(Bytes.of(node)))) {
                    transaction.delete(reservation);
                }
                return isFree;
            });
            holder = store.get(key);
        }
        return holder.filter(found -> found.lease() == lease)
                .map(found -> new LeaderLease(store, controller, node, found, now))
                .orElse(null);
    }

    /** A new token needs a new key, and so two transactions. The reservation keeps other nodes out between them. */
    private static void reserve(Store store, KeyValue earlier, Bytes reservation, long lease) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            boolean isCurrent = isHeld(transaction, earlier);
            if (isCurrent) {
                transaction.delete(earlier.key());
                transaction.put(reservation, earlier.value(), lease);
            }
            return isCurrent;
        });
    }

    /** Returns the name of the leader, or null if there is none. */
    public static @Nullable String holder(Store store, String controller) {
        return store.get(key(controller)).map(found -> found.value().text()).orElse(null);
    }

    /** Returns the same lease with a later time for the history. */
    public LeaderLease at(Instant later) {
        return new LeaderLease(store, controller, node, held, later);
    }

    /** Returns the time that changes record in the history. */
    public Instant time() {
        return now;
    }

    /**
     * Revokes the current leader's lease, atomically with the transaction's other writes.
     *
     * @param controller as for {@link #tryAcquire}
     */
    public static void end(Transaction transaction, String controller) {
        transaction.delete(key(controller));
    }

    /** Returns whether this node was still the leader at the time of the store read. */
    public boolean isHeld() {
        return isCurrent(store, held);
    }

    private static boolean isCurrent(Store store, KeyValue held) {
        return store.get(held.key())
                .filter(found -> found.createRevision() == held.createRevision())
                .isPresent();
    }

    /**
     * Waits until this node is no longer the leader. Keeps waiting while the store is down, because no other node can
     * become the leader then.
     */
    public void awaitEnd() throws InterruptedException {
        awaitEnd(store, held);
    }

    /** Waits until the current leader's term ends. Returns at once if there is no leader. */
    public static void awaitEnd(Store store, String controller) throws InterruptedException {
        Optional<KeyValue> holder = store.get(key(controller));
        if (holder.isPresent()) {
            awaitEnd(store, holder.get());
        }
    }

    /** A leader key is never overwritten, so the first event after its creation is its deletion. */
    private static void awaitEnd(Store store, KeyValue held) throws InterruptedException {
        long seen = held.createRevision();
        while (true) {
            try (Subscription changes = store.watch(WatchRequest.of(KeyRange.of(held.key()), seen + 1))) {
                if (!(changes.next() instanceof Watch.Polled.Compacted(var compacted))) {
                    return;
                }
                seen = compacted;
            }
            if (!isCurrent(store, held)) {
                return;
            }
        }
    }

    /** Releases the leadership, so that another node can acquire it at once. */
    public void resign() {
        release(store, held);
    }

    private static void release(Store store, KeyValue held) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            boolean isCurrent = isHeld(transaction, held);
            if (isCurrent) {
                transaction.delete(held.key());
            }
            return isCurrent;
        });
    }

    private static boolean isHeld(Transaction transaction, KeyValue held) {
        return transaction
                .get(held.key())
                .filter(found -> found.createRevision() == held.createRevision())
                .isPresent();
    }

    /**
     * Returns the fencing token, which is greater than that of every earlier leader of this controller. An external
     * system must reject a token that is smaller than the greatest one it has seen.
     */
    public long token() {
        return held.createRevision();
    }

    /**
     * Makes a transaction's commit conditional on this node still being the leader.
     *
     * @throws LostException if it has already lost the leadership
     */
    public void check(Transaction transaction) {
        if (!isHeld(transaction, held)) {
            throw new LostException(controller, node);
        }
    }

    /**
     * Writes to the store atomically, provided that this node is still the leader at the commit.
     *
     * @param writes called again if the transaction is retried
     * @throws LostException if this node is no longer the leader
     */
    public void write(Consumer<Transaction> writes) {
        boolean _ = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            check(transaction);
            writes.accept(transaction);
            return true;
        });
    }

    /**
     * Changes the shared configuration atomically. The history names the controller and the node as the author.
     *
     * @param why the message for the history
     * @throws ConfigRejectedException if the edit conflicts, is invalid or needs to be forced
     * @throws LostException if this node is no longer the leader
     */
    public void change(List<? extends ConfigChange> changes, String why) {
        apply(changes, why, /* force= */ false);
    }

    /** Like {@link #change}, with the effect of {@code --force}: it may drain a host's only site. */
    public void forceChange(List<? extends ConfigChange> changes, String why) {
        apply(changes, why, /* force= */ true);
    }

    private void apply(List<? extends ConfigChange> changes, String why, boolean force) {
        var repository = new ConfigRepository(store);
        var editor = new ConfigEditor(
                repository.fencedBy(this::check),
                ConfigFiles.elsewhere(Path.of("").toAbsolutePath()));
        var attribution =
                new Attribution(now.truncatedTo(ChronoUnit.MILLIS).toString(), AUTHOR + controller + "@" + node, why);
        repository.collectGarbage(editor.apply(changes, force, attribution).after());
    }
}
