package io.headgate.rollout.split;

import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.CanaryDeclaration;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.rollout.split.CanaryReport.Observation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a node's view of the canaries with the store. On the leader, it keeps a record for each canary of the
 * stable revision, and stores what its {@link CanaryMachine} decides. Sends no request while no canary is active or
 * changes.
 */
final class CanaryController implements SingletonController<ControllerContext> {
    private final String node;
    private final CanaryParticipant participant;
    private final @Nullable CandidateSlot slot;
    private final Runnable pollNow;

    /** By canary and run. */
    private final Map<String, CanaryMachine> machines = new HashMap<>();

    private List<CanaryDeclaration> declared = List.of();
    private String declaredHead = "";
    private List<BackendCanary> records = List.of();
    private long seenNotices = -1;
    private boolean isPublished;

    /**
     * @param slot signals changes of the records; null on a standalone node, whose active configuration is the stable
     * one
     */
    CanaryController(String node, CanaryParticipant participant, @Nullable CandidateSlot slot, Runnable pollNow) {
        this.node = node;
        this.participant = participant;
        this.slot = slot;
        this.pollNow = pollNow;
    }

    @Override
    public String name() {
        return "canaries";
    }

    @Override
    public List<ControllerContext> observe(ControllerContext context) {
        if (slot == null) {
            declared = participant.declared();
        } else if (!context.newest().revision().head().equals(declaredHead)) {
            declared = declarations(context.newest().objects());
            declaredHead = context.newest().revision().head();
        }
        var repository = new CanaryRepository(context.store());
        long notices = slot == null ? 0 : slot.notices();
        if (slot == null || notices != seenNotices || isAnyActive()) {
            records = repository.all();
            seenNotices = notices;
            publish(repository, participant.follow(records, context.nowNanos()), context.lease());
        }
        boolean isSettled = records.size() == declared.size()
                && declared.stream().allMatch(canary -> records.stream().anyMatch(record -> record.reflects(canary)));
        return isSettled && !isAnyActive() ? List.of() : List.of(context);
    }

    private boolean isAnyActive() {
        return records.stream().anyMatch(BackendCanary::active);
    }

    private void publish(CanaryRepository repository, SortedMap<String, Observation> observations, long lease) {
        if (!observations.isEmpty()) {
            isPublished = true;
            repository.publish(new CanaryReport(node, observations), lease);
        } else if (isPublished) {
            repository.withdraw(node);
            isPublished = false;
        }
    }

    /** Returns the canaries in the texts of a revision's objects. Parses only the hosts that may have one. */
    static List<CanaryDeclaration> declarations(SortedMap<String, String> objects) {
        var problems = new ProblemCollector();
        List<YamlValue> hosts = ConfigObjectId.ofKind("hosts", objects).entrySet().stream()
                .filter(host -> host.getValue().contains(CanaryConfig.KEY))
                .map(host -> new YamlValue(
                        ConfigObjects.member(host.getKey(), host.getValue()).value(), host.getKey(), problems))
                .toList();
        return CanaryDeclaration.find(hosts, name -> {
            String pool = objects.get(new ConfigObjectId("pools", name).toString());
            return pool == null ? null : ConfigObjects.member(name, pool).value();
        });
    }

    @Override
    public void act(ControllerContext context, LeaderLease lease) {
        var repository = new CanaryRepository(context.store());
        List<CanaryReport> reports = isAnyActive() ? repository.reports() : List.of();
        machines.keySet()
                .retainAll(records.stream()
                        .filter(BackendCanary::active)
                        .map(CanaryController::run)
                        .toList());
        SortedMap<String, BackendCanary> undeclared = new TreeMap<>();
        records.forEach(record -> undeclared.put(record.name(), record));
        for (CanaryDeclaration canary : declared) {
            BackendCanary current = undeclared.remove(canary.name());
            if (current == null || isKnown(current, context)) {
                replace(repository, canary.name(), current, next(canary, current, reports, context), lease);
            }
        }
        undeclared.values().stream()
                .filter(record -> isKnown(record, context))
                .forEach(record -> replace(repository, record.name(), record, /* next= */ null, lease));
    }

    /** An earlier leader may have written a record for a revision that this node has yet to read. */
    private static boolean isKnown(BackendCanary record, ControllerContext context) {
        return record.revision() <= context.newest().revision().number();
    }

    private static String run(BackendCanary record) {
        return record.name() + " " + record.started();
    }

    private BackendCanary next(
            CanaryDeclaration canary,
            @Nullable BackendCanary current,
            List<CanaryReport> reports,
            ControllerContext context) {
        long revision = context.newest().revision().number();
        if (current == null || !current.appliesTo(canary)) {
            // The store of a standalone node is empty after each start, and that of a fleet may have lost the record.
            return participant
                    .known(canary)
                    .map(known -> known.reflecting(canary.config(), revision))
                    .orElseGet(() -> BackendCanary.start(canary, revision, context.now()));
        }
        BackendCanary updated = current.reflects(canary) ? current : current.reflecting(canary.config(), revision);
        if (!updated.active()) {
            return updated;
        }
        SortedMap<String, Observation> observations = new TreeMap<>();
        for (CanaryReport report : reports) {
            Observation observation = report.canaries().get(canary.name());
            if (observation != null && observation.started().equals(updated.started())) {
                observations.put(report.node(), observation);
            }
        }
        return machines.computeIfAbsent(run(updated), _ -> new CanaryMachine())
                .step(updated, canary.config(), observations, context.nowNanos());
    }

    /** If an operator has changed the record first, the next iteration starts from that state. */
    private void replace(
            CanaryRepository repository,
            String name,
            @Nullable BackendCanary current,
            @Nullable BackendCanary next,
            LeaderLease lease) {
        if (!Objects.equals(current, next)) {
            seenNotices = -1;
            boolean _ = repository.replace(name, current, next, lease::check);
            pollNow.run();
        }
    }
}
