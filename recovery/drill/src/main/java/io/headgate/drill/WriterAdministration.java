package io.headgate.drill;

import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.routing.WriterDifference;
import io.headgate.drill.run.DrillRunner;
import io.headgate.drill.run.DrillStore;
import io.headgate.failover.FailoverLedger;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Shows and overrides the writer records for an operator. Thread-safe; blocks. */
public record WriterAdministration(Store store) {
    /**
     * The writer of one data store.
     *
     * @param writer the site in the record, or else the {@code initial-writer}; null after a fence
     * @param record null if the store has none
     * @param differing the reporting nodes that have another record
     */
    public record WriterStatus(
            String name, @Nullable String writer, @Nullable WriterRecord record, List<WriterDifference> differing) {}

    /** Returns the data stores that are configured or have a record, by name. */
    public List<WriterStatus> all() {
        List<NodeReport> nodes = NodeReport.all(store);
        Map<String, WriterRecord> records = new WriterRepository(store).all();
        Map<String, WriterStatus> all = new TreeMap<>();
        records.forEach((name, record) -> all.put(name, new WriterStatus(name, record.site(), record, List.of())));
        configuration().ifPresent(snapshot -> {
            for (DataStoreConfig each : snapshot.configuration().all(ObjectKind.DATA_STORES)) {
                String name = each.name();
                all.put(
                        name,
                        new WriterStatus(
                                name,
                                snapshot.writer(name, records).orElse(null),
                                records.get(name),
                                WriterDifference.of(name, records.get(name), nodes)));
            }
        });
        return List.copyOf(all.values());
    }

    /** Fencing agents can use a store that has no configuration. */
    private Optional<ProxyConfigSnapshot> configuration() {
        return new ConfigRepository(store).newest().number() == 0
                ? Optional.empty()
                : Optional.of(
                        ProxyConfigSnapshot.read((Path) null, store, Path.of("").toAbsolutePath()));
    }

    /**
     * Returns one data store.
     *
     * @throws ConfigRejectedException unless it is configured, or has a record or a fencing agent
     */
    public WriterStatus named(String name) {
        List<WriterStatus> all = all();
        Optional<WriterStatus> found =
                all.stream().filter(each -> each.name().equals(name)).findFirst();
        if (found.isEmpty() && new FailoverLedger(store, name).guarded().isEmpty()) {
            throw unknown(
                    "data store", name, all.stream().map(WriterStatus::name).toList());
        }
        return found.orElse(new WriterStatus(name, /* writer= */ null, /* record= */ null, List.of()));
    }

    /**
     * Checks that {@link #set} would be accepted, and returns the state that it would replace.
     *
     * @throws ConfigRejectedException if a name is unknown or a run has not finished
     */
    public WriterStatus validate(String name, String site) {
        WriterStatus before = named(name);
        Set<String> sites = new TreeSet<>(new FailoverLedger(store, name).guarded());
        configuration().ifPresent(snapshot -> snapshot.configuration().sites().forEach(each -> sites.add(each.name())));
        if (!sites.contains(site)) {
            throw unknown("site", site, List.copyOf(sites));
        }
        new DrillStore(store)
                .active()
                .filter(run -> !run.kind().equals(RunKind.REHEARSAL.word()))
                .ifPresent(run -> {
                    throw new ConfigRejectedException(List.of("drill " + run.id()
                            + " has not finished, and may change the writer. Continue it with headgate drill resume,"
                            + " or roll it back with headgate drill stop."));
                });
        return before;
    }

    /** Records a writer in a new generation. Holds the runners' lease meanwhile, so that no run can start. */
    public WriterRecord set(String name, String site, String user, InstantSource clock) throws InterruptedException {
        return DrillRunner.inTurn(store, user + "/" + ProcessHandle.current().pid(), clock, lease -> {
            validate(name, site);
            return new WriterRepository(store).set(name, site, lease.time());
        });
    }

    private static ConfigRejectedException unknown(String kind, String name, List<String> known) {
        return new ConfigRejectedException(List.of("unknown " + kind + " " + name
                + (known.isEmpty()
                        ? ". Add it to the shared configuration."
                        : " (expected: one of " + ProblemCollector.listed(known) + ")")));
    }
}
