package io.headgate.drill;

import static io.headgate.drill.ReportTime.format;

import io.headgate.canary.JourneyResult;
import io.headgate.canary.Measurement;
import io.headgate.canary.StepResult;
import io.headgate.datastore.StoreCheck;
import io.headgate.drill.DrillReport.Found;
import io.headgate.drill.ReportDetails.StepSummary;
import io.headgate.view.Finding;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Renders a report as one self-contained HTML page that can be sent by mail. The verdict comes first, the evidence
 * below it. All text from the report is escaped. Stateless.
 */
public final class DrillPage {
    private static final int MOST_HISTORY = 20;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width">
            <style>
            body { font: 15px/1.5 system-ui, sans-serif; max-width: 960px; margin: 2em auto; padding: 0 1em }
            h2 { font-size: 19px; margin: 1.6em 0 .3em }
            table { border-collapse: collapse; margin: .5em 0; width: 100% }
            td, th { padding: 3px 10px; border-bottom: 1px solid #ddd; text-align: left; vertical-align: top }
            .n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap }
            .bad { color: #b03a00; font-weight: bold } .doubt { color: #8a5a00; font-weight: bold }
            .hint, .axis, .legend { color: #555; font-size: 13px }
            pre { white-space: pre-wrap; background: #f5f5f5; padding: .5em; margin: 0; font-size: 12px }
            pre, .long, .verdict { overflow-wrap: anywhere }
            .verdict { border: 2px solid; border-left-width: 14px; border-radius: 6px; padding: 1em 1.4em }
            .verdict h1 { font-size: 27px; line-height: 1.25; margin: 0 0 .4em }
            .verdict h2 { font-size: 15px; margin: .9em 0 0 } .verdict p { margin: .2em 0 }
            .verdict code { background: #fff; padding: 1px 4px; border-radius: 3px }
            .SUCCESS { border-color: #007a59; background: #e8f6f0 }
            .WARNING { border-color: #c48500; background: #fff6df }
            .FAILURE { border-color: #b03a00; background: #fdeee6 }
            .bars { width: 58%; vertical-align: middle } .bars svg { display: block; width: 100%; height: 16px }
            .axis td { border: 0 } .axis span { float: right }
            .legend span { margin-right: 1.2em; white-space: nowrap } .legend svg { width: 12px; height: 12px }
            </style>
            """;

    private DrillPage() {}

    /**
     * Renders the page.
     *
     * @param history reports of the same plan, newest first; may include {@code report}
     */
    public static String html(DrillReport report, List<DrillReport> history) {
        RunRecord run = report.run();
        DrillVerdict verdict = DrillVerdict.of(report);
        Html page = new Html().markup(HEAD).element("title", "Drill " + run.id() + ": " + verdict.headline());
        verdict(page, verdict);
        page.element("p", summary(run));
        services(page, ClientImpact.of(report));
        checks(page, report.checks());
        TimelineChart.append(page, report);
        steps(page, ReportDetails.steps(report));
        findings(page, report.findings());
        report.journeys().forEach(journey -> journey(page, journey));
        notes(page, ReportDetails.notes(report));
        history(page, history);
        return page.markup("</html>\n").toString();
    }

    /** Formats a duration as the page does. */
    static String shown(long millis) {
        return format(millis);
    }

    private static void verdict(Html page, DrillVerdict verdict) {
        page.markup("<section class=\"verdict " + verdict.level() + "\">\n").element("h1", verdict.headline());
        verdict.reasons().forEach(reason -> page.element("p", reason));
        page.element("h2", "What clients experienced");
        verdict.clients().forEach(sentence -> page.element("p", sentence));
        page.element("h2", "Next step").markup("<p>");
        String[] pieces = verdict.next().split("`", -1);
        for (int i = 0; i < pieces.length; i++) {
            boolean isCommand = i % 2 == 1;
            page.markup(isCommand ? "<code>" : "").text(pieces[i]).markup(isCommand ? "</code>" : "");
        }
        page.markup("</p>\n</section>\n");
    }

    private static String summary(RunRecord run) {
        Long millis = ReportTime.millisOf(run);
        return "Drill " + run.id() + ": " + run.kind() + " of " + run.plan() + " from " + run.from() + " to " + run.to()
                + ". Started by " + run.by() + " at " + TIME.format(Instant.parse(run.begun()))
                + (millis == null ? "." : "; took " + format(millis) + ".");
    }

    private static void services(Html page, List<ClientImpact> impacts) {
        if (impacts.isEmpty()) {
            return;
        }
        page.element("h2", "Recovery objectives")
                .markup("<table><tr><th>Service<th>Kept<th class=n>Recovery time<th class=n>Objective (RTO)"
                        + "<th class=n>Data loss<th class=n>Objective (RPO)<th class=n>Writes lost</tr>\n");
        for (ClientImpact impact : impacts) {
            page.markup("<tr>")
                    .element("td", impact.service().service())
                    .element(
                            "td",
                            impact.kept() == ClientImpact.Kept.NO ? "bad" : "",
                            impact.kept().word())
                    .element("td", "n", format(impact.rtoMillis()))
                    .element("td", "n", format(impact.service().recoveryTimeMillis()))
                    .element("td", "n", format(impact.rpoMillis()))
                    .element("td", "n", format(impact.service().recoveryPointMillis()))
                    .element("td", impact.lostWrites() > 0 ? "n bad" : "n", impact.lost())
                    .markup("</tr>\n");
        }
        page.markup("</table>\n");
        impacts.forEach(impact -> explain(page, impact));
    }

    private static void explain(Html page, ClientImpact impact) {
        String name = impact.service().service();
        if (!impact.phases().isEmpty()) {
            page.element(
                    "p",
                    "hint",
                    "The recovery time of " + name + " runs from the slowest client's last success at "
                            + impact.run().from() + " until it was served steadily at "
                            + impact.run().to() + ": "
                            + impact.phases() + ". Time in which that client was still served does not count, so these"
                            + " phases differ from the steps in the timeline.");
        }
        if (impact.kept() == ClientImpact.Kept.NOT_APPLICABLE) {
            page.element("p", "hint", name + " did not change sites in the end, so it has no recovery time.");
        }
        Measurement measured = impact.measured();
        if (measured != null && impact.lostWrites() > 0) {
            page.details(
                    "Test writes that " + name + " lost",
                    String.join("\n", measured.lost().ids()));
        }
    }

    private static void checks(Html page, List<StoreCheck> checks) {
        if (checks.isEmpty()) {
            return;
        }
        page.element("h2", "Checks after the run")
                .markup("<table><tr><th>Data store<th>Check<th>Result<th>Details</tr>\n");
        for (StoreCheck check : checks) {
            String style = switch (check.result()) {
                case PASSED -> "";
                case FAILED -> "bad";
                case UNKNOWN -> "doubt";
            };
            page.markup("<tr>")
                    .element("td", check.store())
                    .element("td", check.id())
                    .element("td", style, ReportDetails.result(check))
                    .element("td", "long", check.detail())
                    .markup("</tr>\n");
        }
        page.markup("</table>\n");
    }

    private static void steps(Html page, List<StepSummary> steps) {
        if (steps.isEmpty()) {
            return;
        }
        page.element("h2", "Steps").markup("<table><tr><th>Step<th>Result<th class=n>Took<th>Details</tr>\n");
        for (StepSummary step : steps) {
            page.markup("<tr>")
                    .element("td", step.name())
                    .element("td", step.result().contains("failed") ? "bad" : "", step.result())
                    .element("td", "n", step.took())
                    .element("td", "long", step.detail())
                    .markup("</tr>\n");
        }
        page.markup("</table>\n");
    }

    private static void findings(Html page, List<Found> findings) {
        if (findings.isEmpty()) {
            return;
        }
        page.element("h2", "Findings")
                .markup("<table><tr><th>Severity<th>Where<th>What<th>Expected<th class=n>Earlier runs</tr>\n");
        for (Found found : findings) {
            Finding finding = found.finding();
            String style = switch (finding.severity()) {
                case CRITICAL -> "bad";
                case WARNING -> "doubt";
                case NOTE -> "";
            };
            page.markup("<tr>")
                    .element("td", style, words(finding.severity()))
                    .element("td", finding.subject())
                    .markup("<td class=\"long\">")
                    .text(finding.message());
            if (!finding.evidence().isEmpty()) {
                page.details(
                        "Evidence",
                        finding.evidence().entrySet().stream()
                                .map(each -> each.getKey() + ": " + each.getValue())
                                .collect(Collectors.joining("\n")));
            }
            page.markup("</td>")
                    .element("td", finding.expected())
                    .element("td", "n", found.runsBefore() == 0 ? "new" : Integer.toString(found.runsBefore()))
                    .markup("</tr>\n");
        }
        page.markup("</table>\n");
    }

    private static void journey(Html page, JourneyResult journey) {
        page.element("h2", "Synthetic check: " + journey.journey())
                .markup("<table><tr><th>Request<th>Result<th class=n>Took<th>Problems</tr>\n");
        for (StepResult step : journey.steps()) {
            boolean hasFailed = step.outcome() == StepResult.Outcome.FAILED;
            page.markup("<tr>")
                    .element("td", step.name())
                    .element("td", hasFailed ? "bad" : "", words(step.outcome()))
                    .element("td", "n", step.outcome() == StepResult.Outcome.NOT_RUN ? "-" : format(step.tookMillis()))
                    .markup("<td class=\"long\">")
                    .text(String.join("; ", step.problems()));
            if (hasFailed) {
                page.element("pre", step.sent() + "\n\n" + step.came());
            }
            page.markup("</td></tr>\n");
        }
        page.markup("</table>\n");
    }

    private static void notes(Html page, List<String> notes) {
        if (!notes.isEmpty()) {
            page.element("h2", "Notes").markup("<ul>\n");
            notes.forEach(note -> page.element("li", note));
            page.markup("</ul>\n");
        }
    }

    private static void history(Html page, List<DrillReport> history) {
        if (history.isEmpty()) {
            return;
        }
        page.element("h2", "Drills of this plan")
                .markup("<table><tr><th class=n>Drill<th class=n>Started<th>Verdict<th class=n>Longest recovery"
                        + "<th class=n>Critical findings</tr>\n");
        for (DrillReport report : history.subList(0, Math.min(history.size(), MOST_HISTORY))) {
            Long longest = ClientImpact.of(report).stream()
                    .map(ClientImpact::rtoMillis)
                    .filter(Objects::nonNull)
                    .max(Long::compare)
                    .orElse(null);
            long critical = report.findings().stream()
                    .filter(found -> found.finding().severity() == Finding.Severity.CRITICAL)
                    .count();
            page.markup("<tr>")
                    .element("td", "n", Long.toString(report.run().id()))
                    .element("td", "n", TIME.format(Instant.parse(report.run().begun())))
                    .element("td", DrillVerdict.of(report).headline())
                    .element("td", "n", format(longest))
                    .element("td", "n", Long.toString(critical))
                    .markup("</tr>\n");
        }
        page.markup("</table>\n");
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
