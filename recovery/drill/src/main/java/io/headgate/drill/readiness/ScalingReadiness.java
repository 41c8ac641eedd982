package io.headgate.drill.readiness;

import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.TargetCapacity;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.List;
import java.util.stream.Stream;

/** Checks whether the target's autoscaled pools can reach the size for the load that a run would move. Stateless. */
final class ScalingReadiness {
    private ScalingReadiness() {}

    static List<ReadinessFinding> of(FailoverCapacity capacity, CapacityRequest request, Store store) {
        if (!capacity.scales(request.to())) {
            return List.of();
        }
        return capacity.preview(request, NodeReport.all(store)).stream()
                .flatMap(ScalingReadiness::findings)
                .toList();
    }

    /** Returns the findings other than notes, all as warnings. */
    static List<ReadinessFinding> warnings(FailoverCapacity capacity, CapacityRequest request, Store store) {
        return of(capacity, request, store).stream()
                .filter(each -> each.severity() != Severity.NOTE)
                .map(each -> new ReadinessFinding(
                        each.id(), Severity.WARNING, each.subject(), each.message(), each.expected(), each.evidence()))
                .toList();
    }

    private static Stream<ReadinessFinding> findings(TargetCapacity target) {
        String subject = "scaling." + target.target();
        String message = "pool " + target.pool() + " " + target.detail();
        return switch (target.state()) {
            case READY -> Stream.empty();
            case PENDING ->
                Stream.of(ProxyReadiness.finding(
                        "scales-first",
                        Severity.NOTE,
                        subject,
                        message + ", so a planned run scales it first",
                        target.advice()));
            case LIMITED, BLOCKED ->
                Stream.of(ProxyReadiness.finding(
                        "scaling-limited",
                        target.state() == TargetCapacity.State.BLOCKED ? Severity.CRITICAL : Severity.WARNING,
                        subject,
                        message,
                        target.advice()));
        };
    }
}
