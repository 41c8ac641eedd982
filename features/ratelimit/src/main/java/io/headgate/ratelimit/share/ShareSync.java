package io.headgate.ratelimit.share;

import static io.headgate.fleet.store.UnparsableRecordException.parse;
import static io.headgate.ratelimit.share.ShareRecords.ALL_WANTED;
import static io.headgate.ratelimit.share.ShareRecords.GIVEN_ROOT;
import static io.headgate.ratelimit.share.ShareRecords.REGISTRY;
import static io.headgate.ratelimit.share.ShareRecords.WANTED_ROOT;

import io.headgate.fleet.leader.LeaderLease;
import io.headgate.limit.SecretHash;
import io.headgate.ratelimit.share.ShareDivider.Decision;
import io.headgate.ratelimit.share.ShareDivider.Node;
import io.headgate.ratelimit.share.ShareHolder.Effect;
import io.headgate.ratelimit.share.ShareHolder.Input;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes a node's global rate limits with the store: reads its shares, reports its demand, and divides the limits
 * if it holds the leader lease. Blocks; confined to one thread. Created for each connection.
 *
 * <p>Keys below {@code /headgate/share/}: {@code given/NODE} is a {@link ShareGrant}, {@code wanted/NODE} a
 * {@link ShareDemand} under the node's lease, {@code limits} is the {@link DividerRecord}, and {@code bans} belongs to
 * {@link BanSync}. The divider holds the {@link LeaderLease} named {@code shares}. The secret for hashing keys is in
 * {@code /headgate/secret/limits}.
 */
public final class ShareSync implements AutoCloseable {
    /** The lease duration, after which a dead node's share is redistributed. */
    static final Duration TTL = Duration.ofSeconds(10);

    private static final Bytes SECRET = Bytes.of("/headgate/secret/limits");

    /** The name of the divider's {@link LeaderLease}. */
    private static final String LEADER_NAME = "shares";

    private final String name;
    private final Store store;
    private final GlobalLimits limits;
    private final Memory memory;
    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final BanSync bans;
    private final ShareRecords records;
    private @Nullable LeaseHold lease;
    private boolean hasDeferred;

    /** The state that a node keeps across store connections. Confined to the follower's thread. */
    public static final class Memory {
        private final ShareHolder node = new ShareHolder();
        private final ShareDivider divider = new ShareDivider();
        private final Set<String> drifting = new TreeSet<>();
        private final Set<String> unparsable = new TreeSet<>();
        private final SmallBurstDetector smallBursts = new SmallBurstDetector();

        /** The expiry of the lease; null without one. Read by any thread, as is the next field. */
        private volatile @Nullable Long untilNanos;

        private volatile ShareSyncRow divided = new ShareSyncRow(null, 0, null, null);

        /** Returns the nodes detected since the last call whose clock drift may let them exceed their shares. */
        public Set<String> drifting() {
            Set<String> found = Set.copyOf(drifting);
            drifting.clear();
            return found;
        }

        /** Returns the keys of the unparsable reports that were found since the last call. */
        List<String> unparsable() {
            List<String> found = List.copyOf(unparsable);
            unparsable.clear();
            return found;
        }

        /** Returns the new warnings about limits with fewer tokens than nodes. */
        List<String> smallBursts() {
            return smallBursts.takeWarnings();
        }

        /** Returns the status row. Any thread may call it. */
        public ShareSyncRow row(long nowNanos) {
            ShareSyncRow last = divided;
            Long until = untilNanos;
            double leftSeconds = until == null ? 0 : Math.max(0, until - nowNanos) / 1e9;
            return new ShareSyncRow(last.divider(), leftSeconds, last.nodes(), last.unconfirmed());
        }
    }

    /**
     * Creates the session for one store connection.
     *
     * @param nanoTime the monotonic clock that callers of {@link GlobalLimit} use
     */
    public ShareSync(
            String name, Store store, GlobalLimits limits, Memory memory, LongSupplier nanoTime, InstantSource clock) {
        this.name = name;
        this.store = store;
        this.limits = limits;
        this.memory = memory;
        this.nanoTime = nanoTime;
        this.clock = clock;
        bans = new BanSync(store, limits, nanoTime, clock);
        records = new ShareRecords(store, key -> memory.unparsable.add(key.text()));
    }

    /** Returns the key of a node's grant, which that node watches. */
    public static KeyRange given(String node) {
        return KeyRange.of(Bytes.of(GIVEN_ROOT + node));
    }

    /**
     * Loads the secret for hashing keys. Must be called first. The first node generates the secret, and it is never
     * rotated, because nodes with different secrets would count one client as two.
     */
    public void loadSecret(RandomGenerator random) {
        String secret = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            Optional<KeyValue> known = transaction.get(SECRET);
            if (transaction.get(REGISTRY).isEmpty()) {
                // Only an older release leaves a secret without a registry. Its limits are in use, and not new.
                var used = new TreeSet<String>(known.isPresent() ? limits.names() : List.of());
                transaction.put(
                        REGISTRY, DividerRecord.EMPTY.next(used, clock.millis()).value());
            }
            if (known.isPresent()) {
                return known.get().value().text();
            }
            var generated = new byte[SecretHash.SECRET_BYTES];
            random.nextBytes(generated);
            String text = HexFormat.of().formatHex(generated);
            transaction.put(SECRET, Bytes.of(text));
            return text;
        });
        limits.secret(HexFormat.of().parseHex(secret), nanoTime.getAsLong());
    }

    /** Acquires a lease if necessary, and publishes changed demand and new bans. Call it several times per second. */
    public void report() {
        LeaseHold held = lease;
        if (held == null || !held.isHeld()) {
            step(new Input.Unleased());
            held = store.lease(TTL);
            lease = held;
        }
        long leftNanos = held.leftNanos();
        memory.untilNanos = nanoTime.getAsLong() + leftNanos;
        // The first report under a lease must show the node's savings, or the others would share their tokens with it.
        step(limits.measure(nanoTime.getAsLong()));
        step(new Input.Leased(held.id(), leftNanos, TTL.toNanos()));
        bans.announce();
    }

    /** Adopts this node's shares and the bans of other nodes. */
    public void readGrantAndBans() {
        readGrant();
        readBans();
    }

    /** Adopts this node's shares, and returns the size of their record in bytes. */
    int readGrant() {
        Optional<KeyValue> stored = store.get(Bytes.of(GIVEN_ROOT + name));
        stored.ifPresent(found -> receive(parse(found, ShareGrant::of)));
        return stored.map(found -> found.value().size()).orElse(0);
    }

    private void receive(ShareGrant grant) {
        ShareGrant adopted = memory.node.given();
        if (!grant.overlooksYieldedKeysOf(adopted) && !grant.isNumberedBehind(adopted)) {
            step(new Input.Given(grant));
        } else if (lease != null && lease.id() == grant.lease()) {
            // The divider replaces the grant when the node reports under a new lease.
            close();
            step(new Input.Renumbered(Math.min(grant.version(), adopted.version())));
            report();
        }
    }

    void readBans() {
        bans.read();
    }

    private void step(Input input) {
        for (Effect effect : memory.node.step(input, nanoTime.getAsLong())) {
            switch (effect) {
                case Effect.Use use -> limits.use(use, nanoTime.getAsLong());
                case Effect.Adopt adopt -> step(new Input.Adopted(limits.adopt(adopt, nanoTime.getAsLong())));
                case Effect.Tell(var demand, var leaseId) -> report(demand, leaseId);
            }
        }
    }

    private void report(ShareDemand demand, long leaseId) {
        try {
            store.put(Bytes.of(WANTED_ROOT + name), demand.value(), leaseId);
        } catch (Unavailable failed) {
            step(new Input.Untold());
            throw failed;
        }
    }

    /** Returns whether the lease is still valid. While it is, failed requests are retried in the same session. */
    public boolean isHeld() {
        LeaseHold held = lease;
        return held != null && held.isHeld();
    }

    /**
     * Divides the limits, if this node holds the leader lease or can acquire it.
     *
     * @return whether this node is the divider
     */
    public boolean divide() {
        records.invalidate();
        return divideChanges();
    }

    /** Like {@link #divide}, for a caller that passes the store's events to {@link #records}. */
    boolean divideChanges() {
        hasDeferred = false;
        LeaseHold held = lease;
        // Both the divider and the other nodes read the leader's key only once.
        String holder = name.equals(memory.divided.divider()) ? null : LeaderLease.holder(store, LEADER_NAME);
        LeaderLease leaderLease = held != null && (holder == null || holder.equals(name))
                ? LeaderLease.tryAcquire(store, LEADER_NAME, name, held.id(), clock.instant())
                : null;
        if (leaderLease == null) {
            memory.divided =
                    new ShareSyncRow(holder == null ? LeaderLease.holder(store, LEADER_NAME) : holder, 0, null, null);
            return false;
        }
        ShareDivider.View view = records.view(leaderLease.token(), clock.millis(), nanoTime.getAsLong());
        SortedMap<String, Node> nodes = view.nodes();
        memory.divided = new ShareSyncRow(
                name,
                0,
                nodes.values().stream().filter(Node::isThere).count(),
                nodes.values().stream().filter(Node::isUnconfirmed).count());
        Collection<ShareDivider.Limit> divided = limits.toDivide();
        Decision decision = memory.divider.step(view, divided, nanoTime.getAsLong());
        memory.smallBursts.check(divided, nodes);
        memory.drifting.addAll(decision.drifting());
        limits.impose(decision.offenders(), nanoTime.getAsLong());
        hasDeferred = decision.hasDeferred();

        try {
            records.write(leaderLease, view, decision);
            return true;
        } catch (LeaderLease.LostException _) {
            return false;
        }
    }

    /** Returns whether {@link #divide} has more to do soon, even if no node reports anything. */
    boolean hasDeferred() {
        return hasDeferred;
    }

    ShareRecords records() {
        return records;
    }

    /** Stops using all shares and deletes the grant, so that no floor stays reserved for a process that exits. */
    public void leave() {
        step(new Input.Unleased());
        limits.use(new Effect.Use(Collections.emptySortedMap(), 0), nanoTime.getAsLong());
        releaseLease();
        store.delete(given(name));
    }

    /** The configuration has no global limits any more. The last node clears the registry, as no divider is left. */
    void retire() {
        close();
        store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            boolean isLast = transaction.range(ALL_WANTED, 1).isEmpty();
            if (isLast) {
                transaction.put(REGISTRY, DividerRecord.EMPTY.value());
            }
            return isLast;
        });
    }

    /** Releases the lease. Each limit then follows its {@link GlobalLimit.Away} policy. */
    @Override
    public void close() {
        step(new Input.Unleased());
        releaseLease();
    }

    private void releaseLease() {
        LeaseHold held = lease;
        memory.untilNanos = null;
        if (held != null) {
            lease = null;
            held.close();
        }
    }
}
