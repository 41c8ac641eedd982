package io.headgate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.tools.MavenReactor.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the selection of tests among the modules of this checkout. */
class TestSelectionTest {
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");

    private final MavenReactor reactor = MavenReactor.read(Path.of(".."));
    private final SystemTestSubjects subjects = SystemTestSubjects.read(Path.of(".."));

    TestSelectionTest() throws IOException {}

    private TestSelection afterChanging(String... paths) throws IOException {
        return TestSelection.ofChanges(List.of(paths), reactor, subjects);
    }

    private TestSelection with(String... arguments) {
        return TestSelection.of(VerifyOptionsTest.parse(arguments), reactor, subjects);
    }

    private WorkerMatrix matrix(String... arguments) throws IOException {
        return WorkerMatrix.of(VerifyOptionsTest.parse(arguments), reactor);
    }

    @Test
    void theWorkerMatrixHasTheTestsOfProxyFixturesInEveryModule() throws IOException {
        WorkerMatrix matrix = matrix("--all", "--subject", "proxy");

        assertThat(matrix.selection().directories())
                .contains("traffic/proxy", "control/configuration", "features/auth", "features/ratelimit")
                .doesNotContain("traffic/dns", "tools");
        assertThat(matrix.classes())
                .contains("io/headgate/proxy/ProxyTest.java", "io/headgate/proxy/exchange/RetryTest.java")
                .doesNotContain("io/headgate/proxy/resolve/AddressSelectorTest.java")
                .allMatch(name -> name.endsWith("Test.java"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--full", "--all --subject dns", "--all -pl traffic/dns", "--all -Dtest=RetryTest"})
    void otherRunsHaveNoWorkerMatrix(String arguments) throws IOException {
        assertThat(matrix(arguments.split(" ", -1)).classes()).isEmpty();
    }

    @Test
    void aChangeSelectsItsModuleItsDependentsAndOnlyItsOwnSubjects() throws IOException {
        TestSelection selection = afterChanging("traffic/dns/src/main/java/io/headgate/dns/zone/Zone.java");

        assertThat(selection.directories())
                .contains("traffic/dns", "traffic/proxy", "control/fleet", "tests", "release")
                .doesNotContain("traffic/handover", "traffic/http", "state/store");
        assertThat(selection.tags()).isEqualTo("!exhaustive & (none() | slow | system-dns)");
    }

    @Test
    void aFileBelongsToTheInnermostModule() throws IOException {
        assertThat(afterChanging("tests/simulation/pom.xml").directories()).containsExactly("tests/simulation");
    }

    @Test
    void theLauncherIsTestedWithThePackages() throws IOException {
        TestSelection selection = afterChanging("headgate");

        assertThat(selection.directories()).containsExactly("release");
        assertThat(selection.tags()).contains("system-package");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pom.xml", "verify", ".mvn/jvm.config", "tools/counterparts"})
    void aChangeOfTheBuildSelectsTheFullLevel(String path) throws IOException {
        assertThat(afterChanging(path)).isEqualTo(with("--full"));
    }

    @Test
    void aDocumentSelectsTheModulesWhoseTestsReadDocuments() throws IOException {
        assertThat(afterChanging("README.md").directories())
                .contains("control/configuration", "proof/specs", "tests", "release")
                .doesNotContain("state/consensus");
        assertThat(afterChanging("LICENSE").directories()).isEmpty();
    }

    @Test
    void onlyAllRunsExhaustiveTests() {
        assertThat(with("--full")).isEqualTo(new TestSelection(Set.copyOf(reactor.projects()), "!exhaustive"));
        assertThat(with("--all")).isEqualTo(new TestSelection(Set.copyOf(reactor.projects()), ""));
    }

    @Test
    void theTwoStepsOfContinuousIntegrationDivideTheFullLevel() {
        assertThat(with().tags()).isEqualTo("none()");
        assertThat(with("--full", "--skip-quick").tags()).isEqualTo("!exhaustive & any()");
    }

    @Test
    void aNamedTestRunsEvenIfItIsNotQuick() {
        assertThat(with("-Dtest=ATest").tags()).isEqualTo("!exhaustive");
    }

    @Test
    void aSubjectSelectsItsModulesWithoutTheSystemTestsOfOthers() {
        TestSelection dns = with("--all", "--subject", "dns");

        assertThat(dns.directories()).contains("traffic/dns", "tests").doesNotContain("state/sql");
        assertThat(dns.tags()).startsWith("(system-dns | !(system-console | ").contains("system-sql");
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> with("--all", "--subject", "dns,sqll"))
                .withMessageStartingWith("--subject: sqll (expected: console, ");
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> with("--all", "--subject", "dns", "-pl", "state/sql"))
                .withMessageContaining("select no module");
    }

    @Test
    void modulesAreNamedAsForMaven() {
        assertThat(with("-pl", "./traffic/http/,:headgate-log").directories())
                .containsExactly("state/log", "traffic/http");
        assertThat(with("-pl", "traffic/http", "-am").directories())
                .contains("proof/property")
                .doesNotContain("tests");
        assertThat(with("-pl", "traffic/http", "-amd").directories())
                .contains("tests")
                .doesNotContain("proof/property");
        assertThat(with("-pl", "!release").directories())
                .hasSize(reactor.projects().size() - 1)
                .doesNotContain("release");
        assertThatExceptionOfType(UsageException.class)
                .isThrownBy(() -> with("-pl", "traffic/htp"))
                .withMessageContaining("traffic/htp");
    }

    @Test
    void everyModuleHasARowOfSubjectsThatIsNotEmpty() {
        assertThat(subjects.byModule().keySet()).containsExactlyInAnyOrderElementsOf(with().directories());
        assertThat(reactor.projects())
                .isNotEmpty()
                .allSatisfy(project ->
                        assertThat(subjects.of(project)).as(project.directory()).isNotEmpty());
    }

    /** A misspelt tag would hide a test from {@code --changed}. */
    @Test
    void everyTagIsKnownAndAChangeOfAModuleRunsAllOfItsOwnSystemTests() throws IOException {
        Set<String> used = new TreeSet<>();
        for (Project project : reactor.projects()) {
            List<String> tags = new ArrayList<>();
            for (Path source : reactor.testSources(project)) {
                TAG.matcher(Files.readString(source)).results().forEach(match -> tags.add(match.group(1)));
            }
            tags.removeAll(List.of("exhaustive", "slow"));
            assertThat(subjects.of(project).stream()
                            .map(SystemTestSubjects::tag)
                            .toList())
                    .as("the tags of the subjects of %s in tools/subjects", project.directory())
                    .containsAll(tags);
            used.addAll(tags);
        }
        assertThat(subjects.all().stream()
                        .filter(subject -> !subject.matches("proof|tools"))
                        .map(SystemTestSubjects::tag))
                .allMatch(used::contains, "is the tag of a test");
    }
}
