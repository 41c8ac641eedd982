package io.headgate.drill.report;

import static io.headgate.drill.report.ReportTime.format;

import io.headgate.drill.report.DrillReport.ReportedFinding;
import io.headgate.drill.report.ReportDetails.StepSummary;
import io.headgate.failover.DataStoreCheck;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.HttpStepResult;
import io.headgate.probe.JourneyResult;
import io.headgate.report.PageTemplate;
import io.headgate.telemetry.ReadinessFinding;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Renders a report as one self-contained HTML page that can be sent by mail. The verdict comes first, the evidence
 * below it. All text from the report is escaped. Stateless.
 */
public final class DrillPage {
    private static final int MOST_HISTORY = 20;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    // The model of drill-report.html.
    record Page(
            long id,
            DrillVerdict verdict,
            List<Fragment> next,
            String summary,
            List<ServiceRow> services,
            List<CheckRow> checks,
            TimelineChart.@Nullable Section timeline,
            List<StepRow> steps,
            List<FindingRow> findings,
            List<JourneyTable> journeys,
            List<String> notes,
            List<HistoryRow> history) {}

    record Fragment(String text, boolean isCommand) {}

    record CheckRow(DataStoreCheck check, String style, String result) {}

    record StepRow(StepSummary step, boolean hasFailed) {}

    record FindingRow(ReadinessFinding finding, String style, String severity, String evidence, String earlierRuns) {}

    record JourneyTable(String name, List<RequestRow> requests) {}

    record RequestRow(HttpStepResult step, boolean hasFailed, String outcome, String took, String problems) {}

    record HistoryRow(long id, String started, String headline, String longestRecovery, long critical) {}

    record ServiceRow(
            String name,
            String from,
            String to,
            String kept,
            boolean isMissed,
            boolean hasStayed,
            String rto,
            String rtoObjective,
            String rpo,
            String rpoObjective,
            String phases,
            boolean hasLost,
            String lost,
            String lostIds) {}

    private DrillPage() {}

    /**
     * Renders the page.
     *
     * @param history reports of the same plan, newest first; may include {@code report}
     */
    public static String html(DrillReport report, List<DrillReport> history) {
        return PageTemplate.load("drill.html").render(model(report, history));
    }

    /** Like {@link #html}, but renders only a {@code div}, for a page with {@code theme.css} and {@code drill.css}. */
    public static String element(DrillReport report, List<DrillReport> history) {
        return PageTemplate.load("drill-report.html").render(model(report, history));
    }

    private static Page model(DrillReport report, List<DrillReport> history) {
        DrillVerdict verdict = DrillVerdict.of(report);
        return new Page(
                report.run().id(),
                verdict,
                fragments(verdict.next()),
                summary(report.run()),
                ClientImpact.of(report).stream().map(DrillPage::service).toList(),
                report.checks().stream().map(DrillPage::check).toList(),
                TimelineChart.of(report),
                ReportDetails.steps(report).stream().map(DrillPage::step).toList(),
                report.findings().stream().map(DrillPage::finding).toList(),
                report.journeys().stream().map(DrillPage::journey).toList(),
                ReportDetails.notes(report),
                history.stream().limit(MOST_HISTORY).map(DrillPage::pastRun).toList());
    }

    /** Formats a duration as the page does. */
    public static String shown(long millis) {
        return format(millis);
    }

    /** Splits a sentence at the backticks that enclose its commands. */
    private static List<Fragment> fragments(String sentence) {
        String[] pieces = sentence.split("`", -1);
        return IntStream.range(0, pieces.length)
                .mapToObj(i -> new Fragment(pieces[i], i % 2 == 1))
                .toList();
    }

    private static String summary(RunRecord run) {
        Long millis = ReportTime.millisOf(run);
        return "Drill " + run.id() + ": " + run.kind() + " of " + run.plan() + " from " + run.from() + " to " + run.to()
                + ". Started by " + run.by() + " at " + TIME.format(Instant.parse(run.begun()))
                + (millis == null ? "." : "; took " + format(millis) + ".");
    }

    private static ServiceRow service(ClientImpact impact) {
        FailoverMeasurement measured = impact.measured();
        boolean hasLost = impact.lostWrites() > 0;
        return new ServiceRow(
                impact.service().service(),
                impact.run().from(),
                impact.run().to(),
                impact.kept().word(),
                impact.kept() == ClientImpact.Kept.NO,
                impact.kept() == ClientImpact.Kept.NOT_APPLICABLE,
                format(impact.rtoMillis()),
                format(impact.service().recoveryTimeMillis()),
                format(impact.rpoMillis()),
                format(impact.service().recoveryPointMillis()),
                impact.phases(),
                hasLost,
                impact.lost(),
                measured != null && hasLost ? String.join("\n", measured.lost().ids()) : "");
    }

    private static CheckRow check(DataStoreCheck check) {
        String style = switch (check.result()) {
            case PASSED -> "";
            case FAILED -> "bad";
            case UNKNOWN -> "doubt";
        };
        return new CheckRow(check, style, ReportDetails.result(check));
    }

    private static StepRow step(StepSummary step) {
        return new StepRow(step, step.result().contains("failed"));
    }

    private static FindingRow finding(ReportedFinding found) {
        ReadinessFinding finding = found.finding();
        String style = switch (finding.severity()) {
            case CRITICAL -> "bad";
            case WARNING -> "doubt";
            case NOTE -> "";
        };
        String evidence = finding.evidence().entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("\n"));
        String earlierRuns = found.runsBefore() == 0 ? "new" : Integer.toString(found.runsBefore());
        return new FindingRow(finding, style, words(finding.severity()), evidence, earlierRuns);
    }

    private static JourneyTable journey(JourneyResult journey) {
        return new JourneyTable(
                journey.journey(),
                journey.steps().stream().map(DrillPage::request).toList());
    }

    private static RequestRow request(HttpStepResult step) {
        boolean hasFailed = step.outcome() == HttpStepResult.Outcome.FAILED;
        String took = step.outcome() == HttpStepResult.Outcome.NOT_RUN ? "-" : format(step.tookMillis());
        return new RequestRow(step, hasFailed, words(step.outcome()), took, String.join("; ", step.problems()));
    }

    private static HistoryRow pastRun(DrillReport report) {
        Long longest = ClientImpact.of(report).stream()
                .map(ClientImpact::rtoMillis)
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElse(null);
        long critical = report.findings().stream()
                .filter(found -> found.finding().severity() == ReadinessFinding.Severity.CRITICAL)
                .count();
        String started = TIME.format(Instant.parse(report.run().begun()));
        return new HistoryRow(
                report.run().id(), started, DrillVerdict.of(report).headline(), format(longest), critical);
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
