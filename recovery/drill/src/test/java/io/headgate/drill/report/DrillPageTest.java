package io.headgate.drill.report;

import static io.headgate.drill.report.SampleReports.part;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.drill.report.DrillReport.Moment;
import io.headgate.drill.report.DrillReport.ReportedFinding;
import io.headgate.drill.report.DrillReport.ServiceReport;
import io.headgate.failover.DataStoreCheck;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrillPageTest {
    private static String visibleText(DrillReport report) {
        return DrillPage.html(report, List.of(report))
                .replaceAll("(?s)<(style|title)>.*?</\\1>", "")
                .replaceAll("<[^>]*>", " ")
                .replaceAll("\\s+", " ")
                .strip();
    }

    @Test
    void theVerdictComesFirstAndTheTimesAddUp() {
        var unknown = new DataStoreCheck("orders", "archive", DataStoreCheck.Result.UNKNOWN, "no restore_command");

        assertThat(visibleText(SampleReports.failover(unknown)))
                .startsWith("Failover succeeded: west has taken over from east")
                .contains("took 8s.", "Service Kept", "shop yes 3s 10s", "orders archive could not be checked")
                .containsSubsequence("The run took 8s: 3.3s before", "4.3s from the first step", "400ms after")
                .contains("Before the first step 3.3s fence 40ms + 800ms promote 1.6s move 30ms + 1.8s")
                .contains("outside the steps precondition action postcondition clients saw errors")
                .contains("promote 40ms, warm up 3s")
                .doesNotContain("0.0s");
    }

    @Test
    void aRollbackShowsEachStepsResult() {
        assertThat(visibleText(SampleReports.rolledBack(SampleReports.stayed())))
                .contains("fence done, rolled back", "promote failed, rolled back 1.6s west is 40s behind", "shop n/a");
    }

    @Test
    void aRehearsalListsStepsAsRunOrNotAndMarksNotesAsAboutTheCopy() {
        assertThat(visibleText(SampleReports.dependentRehearsal()))
                .contains("stop-jobs not run - the step has no rehearse key", "promote run, done 1.2s")
                .contains("About that copy, not production: it has one member, in memory; it speaks plain text.");
    }

    @Test
    void textFromTheReportNeverBecomesMarkup() {
        String text = "\"><b>`<b>&";
        for (String kind : List.of("rehearsal", text)) {
            RunRecord sample = SampleReports.run(kind, "failed", text);
            var report = new DrillReport(
                    new RunRecord(1, kind, text, text, text, text, sample.begun(), text, sample.ended(), text, text),
                    List.of(part(text, text, 0, 10, text, text)),
                    List.of(new Moment(0, text)),
                    List.of(
                            new ServiceReport(text, 1, 1, null, text),
                            new ServiceReport(text, 1, 1, SampleReports.moved().measured(), "")),
                    List.of(),
                    List.of(new ReportedFinding(
                            SampleReports.finding("calls-other-site", Severity.CRITICAL, text, text), 0)),
                    List.of(text),
                    List.of(new DataStoreCheck(text, text, DataStoreCheck.Result.FAILED, text)));

            assertThat(DrillPage.html(report, List.of(report)))
                    .doesNotContain("<b>")
                    .contains("&quot;&gt;&lt;b&gt;`&lt;b&gt;&amp;");
        }
    }

    @Test
    void onlyZeroIsShownAsZero() {
        assertThat(List.of(0L, 1L, 999L, 1_049L, 12_340L, 59_990L, 125_400L).stream()
                        .map(ReportTime::format))
                .containsExactly("0s", "1ms", "999ms", "1s", "12.3s", "1m", "125s");
    }
}
