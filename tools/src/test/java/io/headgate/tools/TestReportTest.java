package io.headgate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {
    private final TestReport report = new TestReport();

    @Test
    void failuresAreNamedAndEveryOutcomeIsCounted(@TempDir Path reports) throws IOException {
        Files.writeString(reports.resolve("TEST-a.ATest.xml"), """
                <testsuite name="a.ATest" time="1.5">
                  <testcase classname="a.ATest" name="passes"><system-out>&lt;failure&gt;</system-out></testcase>
                  <testcase classname="a.ATest" name="isSkipped"><skipped/></testcase>
                  <testcase classname="a.ATest" name="fails"><failure message="&#10;1 &lt;&#10;  2"/></testcase>
                  <testcase classname="a.ATest" name=""><error type="java.io.EOFException"/></testcase>
                </testsuite>
                """);
        report.add("a", reports);
        report.add("without-reports", reports.resolve("absent"));

        assertThat(report.hasClass("ATest")).isTrue();
        assertThat(report.hasClass("Test")).isFalse();
        assertThat(report.totals()).isEqualTo("1 passed, 2 failed, 1 skipped");
        assertThat(report.failures()).containsExactly("a.ATest.fails: 1 < 2", "a.ATest: java.io.EOFException");
    }

    @Test
    void aWrappedFailureNamesItsRootCause(@TempDir Path reports) throws IOException {
        Files.writeString(reports.resolve("TEST-a.ATest.xml"), """
                <testsuite name="a.ATest" time="1"><testcase classname="a.ATest" name="one">
                <error message="Failed to close">a.Outer: Failed to close
                Caused by: a.Middle
                Caused by: java.io.IOException: not empty
                \tSuppressed: a.Other
                \tCaused by: a.Unrelated
                </error></testcase></testsuite>
                """);
        report.add("a", reports);

        assertThat(report.failures())
                .containsExactly("a.ATest.one: Failed to close (caused by java.io.IOException: not empty)");
    }

    @Test
    void aTruncatedReportIsAFailure(@TempDir Path reports) throws IOException {
        Files.writeString(reports.resolve("TEST-a.ATest.xml"), "<testsuite name=\"a.ATest\" time=\"1\"><testca");
        report.add("a", reports);

        assertThat(report.failures()).singleElement().asString().contains("TEST-a.ATest.xml: unreadable report");
    }

    @Test
    void theTimesListEveryModuleAndTheTwentySlowestClasses(@TempDir Path reports) throws IOException {
        for (int i = 1; i <= 21; i++) {
            Files.writeString(
                    reports.resolve("TEST-" + i + ".xml"), "<testsuite name=\"a.T%d\" time=\"%d\"/>".formatted(i, i));
        }
        report.add("state/log", reports);

        assertThat(report.times().lines())
                .hasSize(23)
                .startsWith(
                        "Seconds in tests, by module:",
                        "   231.0  state/log",
                        "Slowest test classes:",
                        "    21.0  state/log T21")
                .endsWith("     2.0  state/log T2");
    }
}
