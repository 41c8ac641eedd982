package io.headgate.failover;

import io.headgate.failover.DataStoreException.Kind;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import io.headgate.writer.StoredWriter;
import io.headgate.writer.WriterRepository;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the failover state of one data store in Headgate's store: the writing site, its epoch and the fencing agents'
 * leases. Thread-safe. Beside the keys of {@link WriterRepository}, it has these:
 *
 * <ul>
 *   <li>{@code guard/SITE}: the site's server may be accepting writes. Under its agent's write lease; at most one.
 *   <li>{@code guarded/SITE}: an agent has been started at the site. The value is {@code leased} if that agent also
 *       keeps the next key, which those of release 0.3.0 do not.
 *   <li>{@code agent/SITE}: the site's agent is running. Under a lease of its own, because a standby has no other.
 *   <li>{@code copy}: the bytes and the milliseconds of the last copy, from which the next one's time is estimated.
 * </ul>
 */
public final class FailoverLedger {
    private static final Bytes LEASED = Bytes.of("leased");

    private final Store store;
    private final String name;
    private final String root;
    private final KeyRange guards;
    private final KeyRange guarded;

    public FailoverLedger(Store store, String name) {
        this.store = store;
        this.name = name;
        root = WriterRepository.prefix(name);
        guards = KeyRange.prefix(Bytes.of(root + "guard/"));
        guarded = KeyRange.prefix(Bytes.of(root + "guarded/"));
    }

    /**
     * The state at one moment.
     *
     * @param guards the sites that hold a write lease
     * @param isPromoting as in {@link StoredWriter}
     */
    public record Snapshot(WriterAssignment writer, SortedSet<String> guards, long generation, boolean isPromoting) {
        /** A snapshot of a data store whose writer no operator has set. */
        public Snapshot(WriterAssignment writer, SortedSet<String> guards) {
            this(writer, guards, /* generation= */ 0, /* isPromoting= */ false);
        }

        /** Returns whether no fence has taken the writes from a site: it is the writer, or nothing is recorded. */
        public boolean spares(String site) {
            return !isPromoting && (site.equals(writer.site()) || writer.equals(WriterAssignment.UNDECIDED));
        }

        public WriterVersion version() {
            return new WriterVersion(generation, writer.epoch());
        }
    }

    /** The state of a site's fencing agent. */
    public enum AgentStatus {
        NEVER_STARTED,
        /** It has exited, or has not reached the store for the time of a lease. */
        STOPPED,
        RUNNING,
        /** It is of release 0.3.0, which does not report that it runs. */
        UNKNOWN
    }

    /**
     * Reads the ledger.
     *
     * @throws DataStoreException if the store does not answer
     */
    public Snapshot known() {
        return asked(() -> store.run(IsolationLevel.STRICT, this::known));
    }

    private Snapshot known(Transaction transaction) {
        var sites = new TreeSet<String>();
        transaction.range(guards).forEach(pair -> sites.add(site(pair, guards)));
        StoredWriter stored = read(transaction);
        return new Snapshot(assignment(stored), sites, stored.generation(), stored.isPromoting());
    }

    private static String site(KeyValue pair, KeyRange within) {
        return pair.key().text().substring(within.from().size());
    }

    private StoredWriter read(Transaction transaction) {
        return WriterRepository.read(transaction, name)
                .orElseThrow(() -> new DataStoreException(
                        Kind.SETUP,
                        root + "writer in Headgate's store is invalid (expected: EPOCH SITE POSITION). Run headgate"
                                + " drill writer " + name + " --set SITE with the site of the primary."));
    }

    private static WriterAssignment assignment(StoredWriter stored) {
        String position = stored.position();
        return new WriterAssignment(
                stored.epoch(), stored.site(), position == null ? null : new ReplicationPosition(position));
    }

    /** Returns the sites at which a fencing agent has ever been started. */
    public SortedSet<String> guarded() {
        return asked(() -> {
            var sites = new TreeSet<String>();
            store.range(guarded, 0).forEach(pair -> sites.add(site(pair, guarded)));
            return sites;
        });
    }

    public AgentStatus agent(String site) {
        return asked(() -> store.run(IsolationLevel.STRICT, transaction -> {
            Optional<KeyValue> started = transaction.get(Bytes.of(root + "guarded/" + site));
            if (started.isEmpty()) {
                return AgentStatus.NEVER_STARTED;
            }
            if (!started.get().value().equals(LEASED)) {
                return AgentStatus.UNKNOWN;
            }
            return transaction.get(Bytes.of(root + "agent/" + site)).isPresent()
                    ? AgentStatus.RUNNING
                    : AgentStatus.STOPPED;
        }));
    }

    /** Records that a site's agent is running, until the returned lease is closed or expires. */
    public LeaseHold registerAgent(String site, Duration lease) {
        return Objects.requireNonNull(underLease(lease, (transaction, hold) -> {
            transaction.put(Bytes.of(root + "guarded/" + site), LEASED);
            transaction.put(Bytes.of(root + "agent/" + site), Bytes.of("running"), hold.id());
            return true;
        }));
    }

    /**
     * Changes the writer, if that is allowed, and returns the result. Traffic follows a new site at once, so a site
     * that does not accept writes yet needs {@link #beginPromotion}.
     */
    public WriterAssignment decide(UnaryOperator<WriterAssignment> change) {
        return decide(change, /* holdsTraffic= */ false);
    }

    /** Chooses the writer, which its fencing agent acts on. Traffic follows only after {@link #endPromotion}. */
    public WriterAssignment beginPromotion(String site, long epoch, @Nullable ReplicationPosition since) {
        return decide(writer -> writer.promoted(site, epoch, since), /* holdsTraffic= */ true);
    }

    /** Records that a site accepts writes, unless it has been fenced meanwhile. */
    public void endPromotion(String site) {
        asked(() -> store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            StoredWriter stored = read(transaction);
            if (site.equals(stored.site())) {
                replace(transaction, stored, assignment(stored), /* isPromoting= */ false);
            }
            return stored;
        }));
    }

    private WriterAssignment decide(UnaryOperator<WriterAssignment> change, boolean holdsTraffic) {
        return asked(() -> store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            StoredWriter before = read(transaction);
            WriterAssignment after = change.apply(assignment(before));
            boolean isSameSite = Objects.equals(before.site(), after.site());
            replace(transaction, before, after, isSameSite ? before.isPromoting() : holdsTraffic);
            return after;
        }));
    }

    private void replace(Transaction transaction, StoredWriter before, WriterAssignment next, boolean isPromoting) {
        ReplicationPosition since = next.since();
        var after = new StoredWriter(
                before.generation(), next.epoch(), next.site(), since == null ? null : since.text(), isPromoting);
        if (!after.equals(before)) {
            WriterRepository.write(transaction, name, after);
        }
    }

    /**
     * Takes the right to write for a site, if it is the one that shall write and no other may still be writing.
     *
     * @param mustBeHeld whether the site must have had it up to this moment, as its server runs
     * @return null if it is refused
     */
    public @Nullable LeaseHold claim(String site, Duration lease, boolean mustBeHeld) {
        return underLease(lease, (transaction, hold) -> {
            Snapshot known = known(transaction);
            if (!FencingPolicy.mayClaim(site, known, mustBeHeld)) {
                return false;
            }
            if (known.writer().site() == null) {
                var first = new WriterAssignment(0, site, /* since= */ null);
                replace(transaction, StoredWriter.NONE, first, /* isPromoting= */ false);
            }
            transaction.put(Bytes.of(root + "guard/" + site), Bytes.of("held"), hold.id());
            return true;
        });
    }

    /** Runs a transaction with a new lease. Returns that lease if the transaction returns true, and otherwise null. */
    private @Nullable LeaseHold underLease(Duration lease, BiPredicate<Transaction, LeaseHold> work) {
        return asked(() -> {
            LeaseHold hold = store.lease(lease);
            boolean isKept = false;
            try {
                isKept = store.run(IsolationLevel.SERIALIZABLE, transaction -> work.test(transaction, hold));
                return isKept ? hold : null;
            } finally {
                if (!isKept) {
                    hold.close();
                }
            }
        });
    }

    /** Whether it could: if not, the next copy's time is guessed, and this copy is as good. */
    public boolean keepCopy(long bytes, Duration time) {
        try {
            asked(() -> store.put(Bytes.of(root + "copy"), Bytes.of(bytes + " " + Math.max(1, time.toMillis()))));
            return true;
        } catch (DataStoreException _) {
            return false;
        }
    }

    /** How many bytes of a copy a millisecond takes, by the last one. */
    public Optional<Double> copySpeed() {
        return asked(() -> store.get(Bytes.of(root + "copy"))).map(pair -> {
            String[] parts = pair.value().text().split(" ", 2);
            return Double.parseDouble(parts[0]) / Double.parseDouble(parts[1]);
        });
    }

    private static <T> T asked(Supplier<T> question) {
        try {
            return question.get();
        } catch (Unavailable | AbortedException | RefusedException e) {
            throw new DataStoreException(
                    Kind.UNREACHABLE, "cannot access the failover state in Headgate's store: " + e.getMessage(), e);
        }
    }
}
