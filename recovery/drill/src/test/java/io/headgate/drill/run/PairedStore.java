package io.headgate.drill.run;

import io.headgate.failover.ActionResult;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.CopyProgress;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.telemetry.ReadinessFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An in-memory data store at two sites that follows the contract of {@link DataStore} and records every acknowledged
 * write. Synchronized on itself.
 */
final class PairedStore implements DataStore {
    private final String name;
    private final Map<String, Role> roles = new TreeMap<>();

    /** What each site has, in the order in which it came. */
    private final Map<String, List<Integer>> data = new TreeMap<>();

    /** How much a site had when it was promoted. */
    private final Map<String, Integer> promotedAt = new TreeMap<>();

    private final List<Integer> acknowledged = new ArrayList<>();
    private long epoch;

    /** Who was promoted, or unfenced, in {@code epoch}; empty: nobody since the last fence. */
    private String writer = "";

    /** Happens before each call, as the world does not wait. */
    private Runnable meanwhile = () -> {};

    PairedStore(String name, String primary, String standby) {
        this.name = name;
        roles.put(primary, Role.PRIMARY);
        roles.put(standby, Role.STANDBY);
        data.put(primary, new ArrayList<>());
        data.put(standby, new ArrayList<>());
    }

    private List<Integer> data(String site) {
        return Objects.requireNonNull(data.get(site));
    }

    void meanwhile(Runnable happens) {
        meanwhile = happens;
    }

    /** A client writes, wherever that is possible. */
    synchronized void write() {
        primary().ifPresent(site -> {
            int next = acknowledged.size() + 1;
            data(site).add(next);
            acknowledged.add(next);
        });
    }

    /** Passes everything on to who follows. */
    private void replicate() {
        primary()
                .ifPresent(primary -> roles.forEach((site, role) -> {
                    if (role == Role.STANDBY) {
                        data.put(site, new ArrayList<>(data(primary)));
                    }
                }));
    }

    synchronized Optional<String> primary() {
        List<String> primaries = roles.keySet().stream()
                .filter(site -> roles.get(site) == Role.PRIMARY)
                .toList();
        if (primaries.size() > 1) {
            throw new AssertionError(name + " takes writes at " + primaries);
        }
        return primaries.stream().findFirst();
    }

    synchronized Map<String, Role> roles() {
        return new TreeMap<>(roles);
    }

    /** Whether a write is gone that a client was told of. */
    synchronized boolean hasLost() {
        return primary().map(site -> !data(site).equals(acknowledged)).orElse(false);
    }

    private void begin(long next) {
        meanwhile.run();
        if (next < epoch) {
            throw new IllegalStateException("epoch " + next + " (expected: " + epoch + " or more)");
        }
    }

    private void write(String site, long next) {
        refuseSameEpoch(site, next);
        writer = site;
        epoch = next;
    }

    /** In one epoch writes end once and begin once. */
    private void refuseSameEpoch(String site, long next) {
        if (!writer.isEmpty() && !writer.equals(site) && next == epoch) {
            throw new IllegalStateException(writer + " was promoted in epoch " + epoch + " (expected: a newer one)");
        }
    }

    private ReplicationPosition position(String site) {
        return new ReplicationPosition(Integer.toString(data(site).size()));
    }

    private ActionResult done(String site, String said) {
        return new ActionResult(/* wasDone= */ false, position(site), site + said, new LinkedHashMap<>());
    }

    private void refuseSecondPrimary(String site) {
        if (primary().filter(other -> !other.equals(site)).isPresent()) {
            throw new IllegalStateException("another site takes writes (expected: none)");
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> sites() {
        return List.copyOf(roles.keySet());
    }

    @Override
    public synchronized long epoch() {
        return epoch;
    }

    @Override
    public boolean isGuarded() {
        return true;
    }

    @Override
    public synchronized ReplicationStatus standing(String site) {
        meanwhile.run();
        replicate();
        return new ReplicationStatus(
                site,
                Objects.requireNonNull(roles.get(site)),
                position(site),
                new ReplicationStatus.Lag(0, Duration.ZERO),
                /* timeline= */ 1,
                "");
    }

    @Override
    public List<ReadinessFinding> findings(String from, String to) {
        return List.of();
    }

    @Override
    public synchronized ActionResult fence(String site, long next) {
        begin(next);
        replicate();
        if (writer.equals(site)) {
            refuseSameEpoch("", next);
            writer = "";
        }
        epoch = next;
        if (roles.get(site) == Role.STANDBY) {
            return new ActionResult(
                    /* wasDone= */ true, /* position= */ null, site + " follows", new LinkedHashMap<>());
        }
        roles.put(site, Role.FENCED);
        return done(site, " has stopped");
    }

    @Override
    public synchronized ActionResult unfence(String site, long next) {
        begin(next);
        refuseSecondPrimary(site);
        write(site, next);
        roles.put(site, Role.PRIMARY);
        return done(site, " takes writes again");
    }

    @Override
    public synchronized ActionResult await(String site, ReplicationPosition position, Duration patience) {
        if (data(site).size() < Integer.parseInt(position.text())) {
            throw new IllegalStateException(site + " has not everything");
        }
        return done(site, " has everything");
    }

    @Override
    public synchronized ActionResult promote(String site, long next) {
        begin(next);
        refuseSecondPrimary(site);
        if (roles.get(site) == Role.FENCED) {
            throw new IllegalStateException(site + " has stopped (expected: a standby that answers)");
        }
        write(site, next);
        if (roles.put(site, Role.PRIMARY) != Role.PRIMARY) {
            promotedAt.put(site, data(site).size());
        }
        return new ActionResult(
                /* wasDone= */ false,
                new ReplicationPosition(promotedAt.getOrDefault(site, 0).toString()),
                site + " takes writes",
                new LinkedHashMap<>());
    }

    @Override
    public synchronized boolean hasTakenWrites(String site, ReplicationPosition since) {
        meanwhile.run();
        return data(site).size() > Integer.parseInt(since.text());
    }

    @Override
    public synchronized ActionResult rejoin(String site, String primary) {
        meanwhile.run();
        if (roles.get(primary) != Role.PRIMARY) {
            throw new IllegalStateException(primary + " takes no writes");
        }
        roles.put(site, Role.STANDBY);
        replicate();
        return done(site, " follows " + primary);
    }

    @Override
    public CopyEstimate estimate(String site, Path folder) {
        return new CopyEstimate(1, 1 << 20, Duration.ZERO, /* isMeasured= */ true);
    }

    @Override
    public DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress) {
        throw new UnsupportedOperationException(site);
    }

    @Override
    public List<String> sweep(Path folder) {
        return List.of();
    }

    @Override
    public void close() {}
}
