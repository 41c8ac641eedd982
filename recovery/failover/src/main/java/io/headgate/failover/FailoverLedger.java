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
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the failover state of one data store in Headgate's store, below {@code /headgate/datastore/NAME/}: the writing
 * site, its epoch and the fencing agents' leases. Thread-safe.
 *
 * <ul>
 *   <li>{@code writer}: a {@link WriterAssignment}.
 *   <li>{@code generation}: that of its {@link WriterVersion}, which drills and agents only read.
 *   <li>{@code guard/SITE}: that the site's server may be taking writes; under the lease of its guard. There is one at
 *       most.
 *   <li>{@code guarded/SITE}: that a guard has been started beside the site's server, and stands there since.
 *   <li>{@code copy}: the bytes and the milliseconds of the last copy, from which the next one's time is estimated.
 * </ul>
 */
public final class FailoverLedger {
    private static final String ROOT = "/headgate/datastore/";

    private final Store store;
    private final String root;
    private final Bytes writer;
    private final KeyRange guards;
    private final KeyRange guarded;

    public FailoverLedger(Store store, String name) {
        this.store = store;
        root = ROOT + name + "/";
        writer = Bytes.of(root + "writer");
        guards = KeyRange.prefix(Bytes.of(root + "guard/"));
        guarded = KeyRange.prefix(Bytes.of(root + "guarded/"));
    }

    /** What the store says at one moment. */
    public record Snapshot(WriterAssignment writer, SortedSet<String> guards, long generation) {
        /** A snapshot of a data store whose writer no operator has set. */
        public Snapshot(WriterAssignment writer, SortedSet<String> guards) {
            this(writer, guards, /* generation= */ 0);
        }

        public WriterVersion version() {
            return new WriterVersion(generation, writer.epoch());
        }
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
        long generation = transaction
                .get(Bytes.of(root + "generation"))
                .map(pair -> pair.value().text())
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(0L);
        return new Snapshot(writer(transaction.get(writer)), sites, generation);
    }

    private static String site(KeyValue pair, KeyRange within) {
        return pair.key().text().substring(within.from().size());
    }

    private static WriterAssignment writer(Optional<KeyValue> kept) {
        return kept.map(pair -> WriterAssignment.parse(pair.value().text())).orElse(WriterAssignment.UNDECIDED);
    }

    /** Sites whose servers have had a guard. */
    public SortedSet<String> guarded() {
        return asked(() -> {
            var sites = new TreeSet<String>();
            store.range(guarded, 0).forEach(pair -> sites.add(site(pair, guarded)));
            return sites;
        });
    }

    /** A guard stands beside a site's server from now on. */
    public void keepGuarded(String site) {
        asked(() -> store.put(Bytes.of(root + "guarded/" + site), Bytes.of("since")));
    }

    /** Changes who writes, if that is allowed. Returns what is decided then. */
    public WriterAssignment decide(UnaryOperator<WriterAssignment> change) {
        return asked(() -> store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            WriterAssignment before = writer(transaction.get(writer));
            WriterAssignment after = change.apply(before);
            if (!after.equals(before)) {
                transaction.put(writer, Bytes.of(after.text()));
            }
            return after;
        }));
    }

    /**
     * Takes the right to write for a site, if it is the one that shall write and no other may still be writing.
     *
     * @param mustBeHeld whether the site must have had it up to this moment, as its server runs
     * @return null if it is refused
     */
    public @Nullable LeaseHold claim(String site, Duration lease, boolean mustBeHeld) {
        return asked(() -> {
            LeaseHold hold = store.lease(lease);
            boolean isOurs = false;
            try {
                isOurs = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                    Snapshot known = known(transaction);
                    if (!FencingPolicy.mayClaim(site, known, mustBeHeld)) {
                        return false;
                    }
                    if (known.writer().site() == null) {
                        transaction.put(writer, Bytes.of(new WriterAssignment(0, site, /* since= */ null).text()));
                    }
                    transaction.put(Bytes.of(root + "guard/" + site), Bytes.of("held"), hold.id());
                    return true;
                });
                return isOurs ? hold : null;
            } finally {
                if (!isOurs) {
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
