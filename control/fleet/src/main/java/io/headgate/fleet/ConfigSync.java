package io.headgate.fleet;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.config.RevisionDrains;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.ControllerRunner;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SecretRepository;
import io.headgate.fleet.store.RangeMirror;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes a node with the store: loads the latest configuration, publishes the node's report, follows the other
 * nodes' reports and runs the controllers. Blocks; confined to one thread. Created for each connection; closing it
 * deletes the node's report.
 */
public final class ConfigSync implements AutoCloseable {
    /** The time for which a node stays listed after it has died. */
    private static final Duration REPORT_LEASE = Duration.ofSeconds(10);

    private final Store store;
    private final ConfigRepository repository;
    private final List<ControllerRunner<?>> controllers = new ArrayList<>();
    private final SecretRepository secretRepository;
    private final NodeRegistry registry;
    private final RangeMirror<Optional<NodeReport>> reports;
    private final RandomGenerator random;
    private final TaskSupervisor tasks;

    /** The fleet secrets as of the last read from the store. */
    private FleetSecrets secrets;

    private @Nullable LeaseHold lease;
    private @Nullable NodeReport published;
    private final Set<Bytes> unparsable = new LinkedHashSet<>();
    private boolean isStoreEmpty;

    /**
     * Reads the fleet secrets, and creates them if the store has none.
     *
     * @param controllers the node's controllers, which keep their state across connections
     * @param random generates the fleet secret if this node is the first
     */
    public ConfigSync(
            String node,
            Store store,
            List<? extends SingletonController<?>> controllers,
            RandomGenerator random,
            TaskSupervisor tasks) {
        this.store = store;
        this.tasks = tasks;
        repository = new ConfigRepository(store);
        controllers.forEach(controller -> addController(controller, node));
        secretRepository = new SecretRepository(store);
        registry = new NodeRegistry(store, node, unparsable::add);
        reports = new RangeMirror<>(store, NodeReport.KEYS, found -> NodeReport.read(found, unparsable::add));
        this.random = random;
        secrets = secretRepository.read(random);
    }

    /** Reads the current fleet secrets from the store. */
    public FleetSecrets secrets() {
        secrets = secretRepository.read(random);
        return secrets;
    }

    /**
     * Returns the latest revision. Reads only the objects that have changed since {@code before}.
     *
     * @param watched an update from the watch; null to read the head from the store
     * @return {@code before} if the store has no other revision
     */
    public @Nullable LocalConfigCopy newest(
            @Nullable LocalConfigCopy before, ConfigRepository.@Nullable WatchUpdate watched) {
        if (watched != null
                && before != null
                && watched.number() <= before.revision().number()) {
            return before; // A poll has already read this revision.
        }
        ConfigRepository.WatchUpdate update =
                watched == null ? new ConfigRepository.WatchUpdate(repository.head(), Map.of()) : watched;
        String head = update.head();
        isStoreEmpty = head.isEmpty();
        if (isStoreEmpty) {
            return before;
        }
        if (before != null && before.revision().head().equals(head)) {
            // The copy may be from a release that saved no drains, or have later ones than a restored store.
            return before.drains().revision() == before.revision().number()
                    ? before
                    : before.with(before.drains().next(repository, before.revision(), before.objects()));
        }
        ConfigRevision revision = repository.at(update, before == null ? ConfigRevision.NONE : before.revision());
        SortedMap<String, String> objects = new TreeMap<>();
        List<ConfigObjectId> changes = new ArrayList<>();
        revision.objects().forEach((id, ref) -> {
            ConfigRevision.ObjectRef previousRef =
                    before == null ? null : before.revision().objects().get(id);
            String text = before == null ? null : before.objects().get(id);
            if (previousRef != null && text != null && previousRef.batch().equals(ref.batch())) {
                objects.put(id, text);
            } else {
                changes.add(ConfigObjectId.parse(id));
            }
        });
        repository.texts(revision, changes, update).forEach((id, text) -> objects.put(id.toString(), text));
        RevisionDrains drains = before == null ? RevisionDrains.NONE : before.drains();
        return LocalConfigCopy.of(revision, objects, secrets).with(drains.next(repository, revision, objects));
    }

    /**
     * Publishes this node's report, unless it is already stored under the current lease.
     *
     * @return false if another node has the same name, in which case this node is not listed
     */
    public boolean report(NodeReport report) {
        LeaseHold held = lease;
        if (held == null || !held.isHeld()) {
            if (held != null) {
                // A late response would revive it, and it would be renewed beside its successor.
                held.letEnd();
            }
            held = store.lease(REPORT_LEASE);
            lease = held;
            published = null;
        }
        if (report.equals(published)) {
            return true;
        }
        boolean isListed = true;
        if (published == null) {
            isListed = publish(report, held.id());
            if (isListed) {
                // Otherwise a watch that is behind would make the report seem lost.
                reports.invalidate();
            }
        } else {
            // No other node writes this key while this node's lease holds it.
            store.put(report.key(), report.value(), held.id());
        }
        published = isListed ? report : null;
        return isListed;
    }

    /**
     * Writes the report unless another node has the same name, and returns whether it did. The report of an earlier
     * process of this node is overwritten.
     */
    private boolean publish(NodeReport report, long lease) {
        return store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            boolean isNameTaken = transaction
                    .get(report.key())
                    .filter(stored -> stored.lease() != lease)
                    .flatMap(NodeReport::read)
                    .filter(other -> !report.isFromSameNode(other))
                    .isPresent();
            if (!isNameTaken) {
                transaction.put(report.key(), report.value(), lease);
            }
            return !isNameTaken;
        });
    }

    /** Returns the id of the node's lease. Call {@link #report} first. */
    long leaseId() {
        return Objects.requireNonNull(lease).id();
    }

    public boolean isLeaseHeld() {
        return lease != null && lease.isHeld();
    }

    /** Returns whether the store had no configuration when {@link #newest} last read it. */
    boolean isStoreEmpty() {
        return isStoreEmpty;
    }

    /** Returns the keys of the unparsable reports and registry entries that were read since the last call. */
    List<Bytes> takeUnparsableKeys() {
        List<Bytes> keys = List.copyOf(unparsable);
        unparsable.clear();
        return keys;
    }

    /** Returns the keys of the DNSSEC entries; empty if this node's role may not read them, and so signs nothing. */
    List<String> dnssecEntries() {
        try {
            return EntryNamespace.DNSSEC.readKeys(store);
        } catch (Unavailable failed) {
            if (failed.reason() != Unavailable.Reason.DENIED) {
                throw failed;
            }
            return List.of();
        }
    }

    /** Returns the store's writer records. */
    public SortedMap<String, WriterRecord> writers() {
        return new WriterRepository(store).all();
    }

    /** Returns the names in the node registry; empty if this node's role may not read it. */
    public Optional<Set<String>> registered() {
        try {
            return Optional.of(registry.names());
        } catch (Unavailable failed) {
            if (failed.reason() != Unavailable.Reason.DENIED) {
                throw failed;
            }
            return Optional.empty();
        }
    }

    /** Returns the reports of all live nodes. In a large fleet they lag by the latency of a watch. */
    public List<NodeReport> nodes() {
        List<NodeReport> all = reports.poll().stream().flatMap(Optional::stream).toList();
        NodeReport own = published;
        if (own != null && all.stream().noneMatch(each -> each.node().equals(own.node()) && own.isFromSameNode(each))) {
            // After a handover, a late write of the old process can put the report under its lease, which then ends.
            // A placeholder, or a report of another node, means that the report was overwritten.
            published = null;
        }
        return all;
    }

    /**
     * Lets each controller observe once, and act if this node is its leader. Call {@link #report} first. A node with a
     * name conflict runs no controllers, because it would revoke the leader leases of the other node with that name.
     */
    public void runControllers(LocalConfigCopy newest, List<NodeReport> nodes, long nowNanos, Instant now) {
        LeaseHold held = lease;
        if (held != null && published != null) {
            var context = new ControllerContext(store, newest, nodes, held.id(), nowNanos, now);
            controllers.forEach(controller -> controller.runOnce(context, held.id()));
        }
    }

    /** Releases this node's leader leases, until {@link #runControllers} is called again. */
    void releaseLeadership() {
        controllers.forEach(ControllerRunner::releaseLeadership);
        leaveLeaseToSuccessor();
    }

    /**
     * Lets the node's lease expire instead of revoking it, if it holds a leadership that the next process inherits. No
     * other node can acquire that until then.
     */
    void leaveLeaseToSuccessor() {
        if (lease != null && controllers.stream().anyMatch(ControllerRunner::leadsForNode)) {
            lease.letEnd();
            lease = null;
        }
    }

    /** Advances the rotation of the fleet secret, if a step is due. */
    void advanceSecretRotation(List<NodeReport> nodes, Instant now) {
        boolean isActivationDue =
                secrets.next() != null && secrets.missing(nodes).isEmpty();
        if (isActivationDue) {
            // The watch may not have delivered the report of a node that lacks the secret.
            reports.invalidate();
        }
        secrets = secretRepository.step(secrets, isActivationDue ? nodes() : nodes, now);
    }

    /**
     * Records which nodes have joined and left. This node does not need the registry itself, so it continues if its
     * role does not allow that.
     */
    public void updateRegistry(List<NodeReport> nodes, Instant now) {
        try {
            registry.update(nodes, now);
        } catch (IllegalStateException _) {
            // Another node may be able to update it.
        } catch (Unavailable failed) {
            if (failed.reason() != Unavailable.Reason.DENIED) {
                throw failed;
            }
        }
    }

    /** Records an orderly stop, so that the node is not reported as lost. */
    void leave(Instant now) {
        NodeReport last = published;
        LeaseHold held = lease;
        if (last != null && held != null) {
            registry.stopped(last, held.id(), now);
        }
    }

    void addController(SingletonController<?> controller, String node) {
        controllers.add(new ControllerRunner<>(controller, node, tasks));
    }

    @Override
    public void close() {
        reports.close();
        registry.close();
        if (lease != null) {
            lease.close();
        }
    }
}
