package io.headgate.drill.report;

import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.report.DrillReport.ReportedFinding;
import io.headgate.failover.DataStoreCheck;
import io.headgate.telemetry.ReadinessFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The summary of a report for the person who signs off a drill. It leads both the HTML page and the terminal output.
 * Pure. Kinds and endings are compared as stored words, because a newer release may have written the report.
 *
 * @param level how the verdict is highlighted
 * @param headline the outcome, without a final period
 * @param reasons sentences that explain or qualify the outcome
 * @param clients sentences about what clients experienced; never empty
 * @param next what to do now
 */
public record DrillVerdict(Level level, String headline, List<String> reasons, List<String> clients, String next) {
    /** A verdict has to fit on a screen; the findings table has the rest. */
    private static final int MOST_FINDINGS = 3;

    /** Findings that show that the target site uses an address of the source site. */
    private static final Set<String> DEPENDENCIES = Set.of("calls-other-site", "pinned-name");

    /** The overall result. */
    public enum Level {
        /** The run ended as planned, and nothing that was measured or checked speaks against it. */
        SUCCESS,
        /** The run has not ended, missed an objective, or ended as planned with incomplete evidence. */
        WARNING,
        /** The run did not reach its goal, or left something broken. */
        FAILURE
    }

    public DrillVerdict {
        reasons = List.copyOf(reasons);
        clients = List.copyOf(clients);
    }

    /** Computes the verdict of a report. */
    public static DrillVerdict of(DrillReport report) {
        RunRecord run = report.run();
        if (run.ending() == null) {
            return verdict(
                    report,
                    Level.WARNING,
                    title(run) + " has not finished",
                    List.of(),
                    "Run `headgate drill status` to see its progress.");
        }
        if (run.kind().equals("rehearsal")) {
            return "passed".equals(run.ending()) ? passedRehearsal(report) : failedRehearsal(report);
        }
        return "done".equals(run.ending()) ? done(report) : notDone(report);
    }

    /** Adds what every verdict has: the client impact and the checks, of which a failed one overrides the rest. */
    private static DrillVerdict verdict(
            DrillReport report, Level level, String headline, List<String> reasons, String next) {
        List<DataStoreCheck> failed = checks(report, DataStoreCheck.Result.FAILED);
        List<DataStoreCheck> unknown = checks(report, DataStoreCheck.Result.UNKNOWN);
        List<String> all = new ArrayList<>(reasons);
        failed.forEach(check -> all.add(describe(check, "failed")));
        unknown.forEach(check -> all.add(describe(check, "could not be checked")));
        report.routing().stream()
                .filter(check -> check.status() != RoutingCheck.Status.CURRENT)
                .forEach(check -> all.add(sentence("Routing: " + check.describe())));
        String outcome = level == Level.SUCCESS ? title(report.run()) + " finished, but " : headline + "; ";
        if (!failed.isEmpty()) {
            String stores =
                    failed.stream().map(DataStoreCheck::store).distinct().collect(Collectors.joining(" and "));
            return new DrillVerdict(
                    Level.FAILURE,
                    outcome + stores + " failed " + (failed.size() == 1 ? "a check" : failed.size() + " checks"),
                    all,
                    clients(report),
                    "Do not sign off yet. Fix what the failed checks report first. " + next);
        }
        List<String> stale = report.servers(RoutingCheck.Status.STALE);
        if (!stale.isEmpty()) {
            return new DrillVerdict(
                    Level.FAILURE,
                    outcome + String.join(", ", stale) + " may still send clients to the wrong site",
                    all,
                    clients(report),
                    "Reconnect or stop each of these servers; `headgate nodes` shows their problems. " + next);
        }
        if (unknown.isEmpty() && report.servers(RoutingCheck.Status.UNKNOWN).isEmpty()) {
            return new DrillVerdict(level, headline, all, clients(report), next);
        }
        return new DrillVerdict(
                level == Level.SUCCESS ? Level.WARNING : level,
                level == Level.SUCCESS ? headline + ", but not everything could be checked" : headline,
                all,
                clients(report),
                "Verify by hand what could not be checked. " + next);
    }

    private static List<DataStoreCheck> checks(DrillReport report, DataStoreCheck.Result result) {
        return report.checks().stream()
                .filter(check -> check.result() == result)
                .toList();
    }

    private static String describe(DataStoreCheck check, String result) {
        return sentence("Data store " + check.store() + ", " + check.id() + " " + result + ": " + check.detail());
    }

    private static List<String> clients(DrillReport report) {
        if (report.run().kind().equals("rehearsal")) {
            return List.of("Production clients were not involved: a rehearsal runs on copies.");
        }
        return report.services().isEmpty()
                ? List.of("The effect on clients was not measured: the plan has no service with a canary.")
                : ClientImpact.of(report).stream().map(ClientImpact::describe).toList();
    }

    private static DrillVerdict done(DrillReport report) {
        RunRecord run = report.run();
        List<ClientImpact> impacts = ClientImpact.of(report);
        String finished = title(run) + " finished, but ";
        String next = nextAfterDone(report);
        if (impacts.stream().anyMatch(ClientImpact::isUnserved)) {
            return verdict(
                    report,
                    Level.FAILURE,
                    finished + "clients have not recovered",
                    List.of(),
                    "Check the service and its DNS records now. " + next);
        }
        if (impacts.stream().anyMatch(impact -> impact.lostWrites() > 0)) {
            // Only a disaster may lose writes, and only within the RPO.
            return verdict(
                    report,
                    run.kind().equals("disaster") && !hasMissedObjective(impacts) ? Level.WARNING : Level.FAILURE,
                    finished + "acknowledged writes were lost",
                    List.of(),
                    "Keep the data of " + run.from() + ": it may hold the lost writes. " + next);
        }
        if (hasMissedObjective(impacts)) {
            return verdict(
                    report, Level.WARNING, finished + "recovery took longer than the objective", List.of(), next);
        }
        String outcome = switch (run.kind()) {
            case "failover", "disaster", "failback" -> ": " + run.to() + " has taken over from " + run.from();
            case "practice" -> ": " + run.to() + " served a share of the clients, and they are back at " + run.from();
            case "rejoin" -> ": the former primary is a standby again";
            default -> "";
        };
        List<String> reasons = new ArrayList<>();
        if (run.kind().equals("disaster")) {
            reasons.add("Writes that " + run.from() + " had not replicated before the run are not measured here.");
        }
        report.parts().stream()
                .filter(part -> part.result().equals(PartTime.IGNORED))
                .forEach(part -> reasons.add(sentence("Step " + part.step() + " " + part.words())));
        return verdict(report, Level.SUCCESS, title(run) + " succeeded" + outcome, reasons, next);
    }

    private static boolean hasMissedObjective(List<ClientImpact> impacts) {
        return impacts.stream().anyMatch(impact -> impact.kept() == ClientImpact.Kept.NO);
    }

    private static String nextAfterDone(DrillReport report) {
        RunRecord run = report.run();
        String failback = "To return to the original site, run " + command("failback", run) + ".";
        String rejoin = (run.kind().equals("disaster") ? "When " + run.from() + " is back, run " : "Run ")
                + command("rejoin", run) + " so that any data store at " + run.from() + " follows " + run.to()
                + " again.";
        return switch (run.kind()) {
            case "failover", "disaster" -> hasRejoined(report) || hasNothingToRejoin(report) ? failback : rejoin;
            case "failback" ->
                "Run " + command("ready", run) + " to confirm that " + run.from() + " can take over again.";
            case "rejoin" ->
                "If the primary is still at " + run.to() + ", " + command("failback", run) + " returns it to "
                        + run.from() + ".";
            default -> "No further step is needed.";
        };
    }

    /** Only a fenced data store rejoins. Reports of earlier releases do not have the actions. */
    private static boolean hasNothingToRejoin(DrillReport report) {
        return !report.parts().isEmpty()
                && report.parts().stream()
                        .allMatch(
                                part -> part.action() != null && !part.action().equals("fence"));
    }

    private static boolean hasRejoined(DrillReport report) {
        return report.parts().stream()
                .filter(part -> part.part().equals("act") && part.result().equals("done"))
                .anyMatch(part -> "rejoin".equals(part.action()));
    }

    private static DrillVerdict notDone(DrillReport report) {
        RunRecord run = report.run();
        String headline = "put back".equals(run.ending()) && !run.kind().equals("rejoin")
                ? title(run) + " was rolled back: " + run.to() + " has not taken over"
                : title(run) + " did not complete";
        String first = ClientImpact.of(report).stream().anyMatch(ClientImpact::isUnserved)
                ? "Restore the service first: clients were still failing. "
                : "";
        return verdict(
                report,
                Level.FAILURE,
                headline,
                run.why().isEmpty() ? List.of() : List.of(sentence("Cause: " + run.why())),
                first + "Fix the cause, then run " + command(run.kind(), run) + " again.");
    }

    private static DrillVerdict passedRehearsal(DrillReport report) {
        RunRecord run = report.run();
        List<String> reasons = new ArrayList<>();
        List<String> notRun = report.parts().stream()
                .filter(part -> part.result().equals("not-run"))
                .map(PartTime::step)
                .distinct()
                .toList();
        if (report.parts().isEmpty()) {
            reasons.add("The runbook's steps were not rehearsed.");
        } else if (!notRun.isEmpty()) {
            reasons.add("Steps that were not run: " + String.join(", ", notRun) + ".");
        }
        List<ReadinessFinding> noSandbox = findings(report).stream()
                .filter(finding -> finding.subject().equals("bubble"))
                .toList();
        if (!noSandbox.isEmpty()) {
            noSandbox.forEach(finding -> reasons.add(sentence("No sandbox: " + finding.message())));
            return verdict(
                    report,
                    Level.WARNING,
                    "Rehearsal passed for the proxy only: applications and data stores were not tested",
                    reasons,
                    "Provide what the sandbox needs, then run " + command("rehearse", run) + " again.");
        }
        return verdict(
                report,
                Level.SUCCESS,
                "Rehearsal passed: a copy of " + run.to() + " works without " + run.from(),
                reasons,
                "Run " + command("ready", run) + " to check production before a failover.");
    }

    private static DrillVerdict failedRehearsal(DrillReport report) {
        RunRecord run = report.run();
        List<ReadinessFinding> critical = findings(report).stream()
                .filter(finding -> finding.severity() == ReadinessFinding.Severity.CRITICAL)
                .toList();
        List<String> dependencies = critical.stream()
                .filter(finding -> DEPENDENCIES.contains(finding.id()))
                .map(finding -> run.to() + " depends on " + run.from() + ": " + describe(finding))
                .toList();
        List<String> others = critical.stream()
                .filter(finding -> !DEPENDENCIES.contains(finding.id()))
                .map(DrillVerdict::describe)
                .toList();
        List<String> reasons = new ArrayList<>();
        addSome(dependencies, reasons);
        addSome(others, reasons);
        if (!run.why().isEmpty()) {
            reasons.add(sentence("Cause: " + run.why()));
        } else if (critical.isEmpty()) {
            reasons.add(
                    report.journeys().isEmpty()
                            ? "No synthetic check (journey) ran, so nothing was tested."
                            : "Not every synthetic check (journey) could be completed.");
        }
        String outcome = !dependencies.isEmpty()
                ? run.to() + " depends on " + run.from()
                : run.to() + (critical.isEmpty() ? " was not shown to work" : " is not ready to take over");
        return verdict(
                report,
                Level.FAILURE,
                "Rehearsal failed: " + outcome,
                reasons,
                (dependencies.isEmpty() ? "Fix the cause" : "Remove the dependency on " + run.from()) + ", then run "
                        + command("rehearse", run) + " again.");
    }

    private static List<ReadinessFinding> findings(DrillReport report) {
        return report.findings().stream().map(ReportedFinding::finding).toList();
    }

    private static void addSome(List<String> sentences, List<String> reasons) {
        sentences.stream().limit(MOST_FINDINGS).forEach(reasons::add);
        if (sentences.size() > MOST_FINDINGS) {
            reasons.add("The findings list " + (sentences.size() - MOST_FINDINGS) + " more.");
        }
    }

    private static String describe(ReadinessFinding finding) {
        String subject = finding.subject();
        String name = subject.substring(subject.indexOf('.') + 1);
        if (finding.id().equals("calls-other-site")) {
            return sentence((subject.contains(".") ? name : "an application") + " " + finding.message());
        }
        return sentence(
                finding.id().equals("journey-failed")
                        ? "The synthetic check \"" + name + "\" failed: " + finding.message()
                        : subject + ": " + finding.message());
    }

    private static String title(RunRecord run) {
        return switch (run.kind()) {
            case "disaster" -> "Disaster recovery";
            case "practice" -> "Practice run";
            case "" -> "Drill";
            default ->
                run.kind().substring(0, 1).toUpperCase(Locale.ROOT) + run.kind().substring(1);
        };
    }

    private static String command(String subcommand, RunRecord run) {
        String file = run.file();
        String word = file.matches("[\\w./@+-]+") ? file : "'" + file.replace("'", "'\\''") + "'";
        return "`headgate drill " + subcommand + " " + word + "`";
    }

    private static String sentence(String text) {
        String stripped = text.strip();
        return stripped.endsWith(".") ? stripped : stripped + ".";
    }
}
