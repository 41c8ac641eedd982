package io.headgate.drill.report;

import static io.headgate.drill.report.ReportTime.format;

import io.headgate.drill.report.DrillReport.ServiceReport;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.FailoverPhase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a run on the clients of one service, interpreted from the canary's measurement. Pure.
 *
 * <p>The canary defines recovery time and lost writes only for clients that reach the target site. After a rollback, a
 * practice run or a rejoin they are meant to be where they started, so a missing recovery time is not a failure there
 * and outages are the only evidence.
 */
public record ClientImpact(RunRecord run, ServiceReport service) {
    private static final Set<String> MOVING_KINDS = Set.of("failover", "disaster", "failback");

    /** Whether the service kept its RTO and RPO. */
    public enum Kept {
        YES("yes"),
        NO("no"),
        UNKNOWN("unknown"),
        /** Clients did not change sites, and no outage exceeded the RTO. */
        NOT_APPLICABLE("n/a");

        private final String word;

        Kept(String word) {
            this.word = word;
        }

        /** Returns the value of the KEPT column. */
        public String word() {
            return word;
        }
    }

    /** Returns the impact on each service of a report. */
    public static List<ClientImpact> of(DrillReport report) {
        return report.services().stream()
                .map(service -> new ClientImpact(report.run(), service))
                .toList();
    }

    /** Returns the measurement; null if there is none, or if the canary recorded no request. */
    public @Nullable FailoverMeasurement measured() {
        return service.measured();
    }

    /** Returns why {@link #measured} is null. */
    public String problem() {
        return service.problem();
    }

    private boolean hasMoved() {
        return MOVING_KINDS.contains(run.kind()) && "done".equals(run.ending());
    }

    /** Returns whether clients were still failing, or still at the source site, when the measurement ended. */
    boolean isUnserved() {
        FailoverMeasurement measured = measured();
        return measured != null && (isStillFailing(measured) || (hasMoved() && !hasArrived(measured)));
    }

    private static boolean isStillFailing(FailoverMeasurement measured) {
        return measured.outages().stream().anyMatch(outage -> outage.end() == null);
    }

    private static boolean hasArrived(FailoverMeasurement measured) {
        return measured.clients().stream().allMatch(client -> client.steadyAtNew() != null);
    }

    int lostWrites() {
        FailoverMeasurement measured = measured();
        return measured == null ? 0 : measured.lost().ids().size();
    }

    /** Compares the measurement with the plan's objectives. */
    public Kept kept() {
        FailoverMeasurement measured = measured();
        if (measured == null) {
            return Kept.UNKNOWN;
        }
        Long rto = hasMoved() ? measured.rtoMillis() : null;
        Long rpo = rpoMillis();
        long downMillis = rto == null ? longestOutageMillis(measured) : rto;
        if (isUnserved()
                || downMillis > service.recoveryTimeMillis()
                || (rpo != null && rpo > service.recoveryPointMillis())) {
            return Kept.NO;
        }
        if (!hasMoved()) {
            return Kept.NOT_APPLICABLE;
        }
        return rto == null || rpo == null || measured.lost().unknown() > 0 ? Kept.UNKNOWN : Kept.YES;
    }

    /** Returns whether the canary read back any of its writes at the target site. */
    private static boolean isAudited(FailoverMeasurement measured) {
        return measured.lost().unknown() < measured.lost().acknowledged();
    }

    private static long longestOutageMillis(FailoverMeasurement measured) {
        long longest = 0;
        for (FailoverMeasurement.Outage outage : measured.outages()) {
            Instant end = outage.end();
            if (end != null) {
                longest =
                        Math.max(longest, Duration.between(outage.begin(), end).toMillis());
            }
        }
        return longest;
    }

    /** Returns the measured recovery time; null if clients did not move or it is unknown. */
    public @Nullable Long rtoMillis() {
        FailoverMeasurement measured = measured();
        return measured == null || !hasMoved() ? null : measured.rtoMillis();
    }

    /** Returns the measured recovery point; null if it was not measured. */
    public @Nullable Long rpoMillis() {
        FailoverMeasurement measured = measured();
        return measured == null ? null : measured.lost().rpoMillis();
    }

    /** Returns the number of lost writes: {@code 3}, {@code 3+} as a lower bound, or {@code -} if not measured. */
    public String lost() {
        FailoverMeasurement measured = measured();
        if (measured == null || rpoMillis() == null) {
            return "-";
        }
        return lostWrites() + (measured.lost().unknown() > 0 ? "+" : "");
    }

    /** Returns the recovery time by phase, such as {@code fence 1.2s, warm up 3s}, without empty phases. */
    public String phases() {
        FailoverMeasurement measured = measured();
        List<String> phases = new ArrayList<>();
        for (FailoverPhase phase : FailoverPhase.values()) {
            Long millis = measured == null || !hasMoved()
                    ? null
                    : measured.phaseMillis().get(phase);
            if (millis != null && millis > 0) {
                phases.add(phase.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + format(millis));
            }
        }
        return String.join(", ", phases);
    }

    /** Describes in full sentences what clients experienced. */
    String describe() {
        FailoverMeasurement measured = measured();
        if (measured == null) {
            return "The effect on clients of " + service.service() + " was not measured: " + problem() + ".";
        }
        return errors(measured) + (hasMoved() ? " " + recovery(measured) : "") + writes(measured);
    }

    private String errors(FailoverMeasurement measured) {
        // The outage of a disaster began before its canary.
        String clients =
                (run.kind().equals("disaster") ? "During the run, clients of " : "Clients of ") + service.service();
        String time = format(Math.round(measured.errorSeconds() * 1_000));
        if (isStillFailing(measured)) {
            return clients + " saw errors for about " + time + " and were still failing when the measurement ended.";
        }
        if (measured.errorSeconds() > 0) {
            return clients + " saw errors for about " + time
                    + (measured.readOnlySeconds() >= measured.errorSeconds() ? ", on writes only." : ".");
        }
        return measured.slowSeconds() > 0
                ? clients + " saw no errors, but slow responses for about "
                        + format(Math.round(measured.slowSeconds() * 1_000)) + "."
                : clients + " saw no errors.";
    }

    private String recovery(FailoverMeasurement measured) {
        if (measured.rtoMillis() != null) {
            return "The slowest was served at " + run.to() + " after " + format(measured.rtoMillis()) + " (objective: "
                    + format(service.recoveryTimeMillis()) + ").";
        }
        return hasArrived(measured)
                ? "They are served at " + run.to()
                        + "; the recovery time is unknown because the canary was never served" + " at " + run.from()
                        + "."
                : "Not all of them had reached " + run.to() + " when the measurement ended.";
    }

    private String writes(FailoverMeasurement measured) {
        FailoverMeasurement.Lost lost = measured.lost();
        String unread = lost.unknown() + " of " + lost.acknowledged() + " acknowledged test writes were not read back.";
        if (!lost.ids().isEmpty()) {
            return " Lost: " + lost.ids().size() + " of " + lost.acknowledged() + " acknowledged test writes, covering "
                    + format(lost.rpoMillis()) + " (objective: " + format(service.recoveryPointMillis()) + ")."
                    + (lost.unknown() > 0 ? " More may be lost: " + unread : "");
        }
        if (!isAudited(measured)) {
            return " The canary did not check for lost writes.";
        }
        if (lost.unknown() > 0) {
            return " Lost writes were not measured: " + unread;
        }
        if (lost.rpoMillis() == null && !hasMoved()) {
            return "";
        }
        if (lost.rpoMillis() == null) {
            return " Lost writes were not measured: the canary started after " + run.from() + " had failed.";
        }
        return " No acknowledged test write was found missing (" + lost.acknowledged() + " of " + lost.acknowledged()
                + " read back).";
    }
}
