package io.headgate.configuration.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.yaml.EnvironmentExpansion.Expanded;
import io.headgate.configuration.yaml.EnvironmentExpansion.Failed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A test cannot set its own environment, so files use {@code PATH}, and the defaults of an unset variable. */
final class EnvironmentTagTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("A", "a", "EMPTY", "", "NESTED", "${A} $$ \\1");

    @TempDir
    private Path directory;

    private static String env(String value) {
        return "!env \"${HEADGATE_TEST_UNSET:-" + value + "}\"";
    }

    private Path write(String route) throws IOException {
        return Files.writeString(directory.resolve("front.yaml"), """
                listeners: { web: { bind: %s } }
                hosts: { "*": { routes: [{ %s }] } }
                pools: { app: { slow-start: %s, endpoints: [{ address: %s, weight: %s, drain: %s }] } }
                """.formatted(
                        env("81"), route, env("7s"), env("a:1"), env("7"), env("true")));
    }

    private List<String> errors(ConfigResult result) {
        return ((ConfigResult.Invalid) result)
                .problems().stream()
                        .map(problem -> problem.toString().replace(directory.toString(), ""))
                        .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x${A}y${A}$$         | xaya$
            ${A:-b}${B:-c:-d$$}  | ac:-d$
            ${EMPTY}.${EMPTY:-e} | .e
            ${NESTED}            | ${A} $$ \\1
            """)
    void variablesAreSubstitutedOnce(String written, String expanded) {
        assertThat(EnvironmentExpansion.of(written, ENVIRONMENT::get)).isEqualTo(new Expanded(expanded));
    }

    @ParameterizedTest
    @ValueSource(strings = {"A", "$A", "${A", "${A}$", "${}", "${A-b}", "${B:-${A}}", "${B}"})
    void anythingElseIsAnError(String written) {
        assertThat(EnvironmentExpansion.of(written, ENVIRONMENT::get)).isInstanceOf(Failed.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"007", "true", "null", "", "[a, b]: *c #d"})
    void aValueHasTheTypeOfItsKeyAndIsNeverYaml(String body) throws IOException {
        Configuration read =
                ((ConfigResult.Valid) ConfigReader.read(write("respond: { body: " + env(body) + " }"))).configuration();

        assertThat(read.hosts().getFirst().routes().getFirst().action().toString())
                .contains(body);
        assertThat(read.listeners().getFirst().bind().getPort()).isEqualTo(81);
        PoolConfig pool = read.pools().getFirst();
        assertThat(pool.slowStart()).hasSeconds(7);
        assertThat(pool.endpoints()).singleElement().matches(endpoint -> endpoint.weight() == 7 && endpoint.drain());
    }

    @Test
    void anUnsetVariableIsOneErrorAtItsPlace() throws IOException {
        assertThat(errors(ConfigReader.read(write("pool: app, timeout: !env '${HEADGATE_TEST_UNSET}'"))))
                .singleElement()
                .asString()
                .contains("front.yaml:2:48 hosts.*.routes[0].timeout: ", "HEADGATE_TEST_UNSET is not set");
    }

    @Test
    void anUnsetVariableIsNotAlsoReportedAsEmpty() throws IOException {
        Path file = write("pool: app, headers: { request: { set: { a: !env '${HEADGATE_TEST_UNSET}' } } }");

        assertThat(errors(ConfigReader.read(file))).singleElement().asString().contains("is not set");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pool: %s",
                "pool: app, timeout: %s",
                "pool: app, cost: %s",
                "pool: app, match: { path: { regex: %s } }",
                "pool: app, headers: { request: { set: { a: %s } } }"
            })
    void errorsDoNotShowAValue(String route) throws IOException {
        assertThat(errors(ConfigReader.read(write(route.formatted(env("(Hunter2\\n"))))))
                .singleElement()
                .asString()
                .contains("<value of !env>")
                .doesNotContainIgnoringCase("hunter2");
    }

    @Test
    void onlyANodesOwnFileIsExpanded() throws IOException {
        Path file = write("pool: app, headers: { request: { set: { a: !env 'in ${PATH}' } } }");
        String text = Files.readString(file);
        String rejection = "!env works only in the configuration file or node file";

        assertThat(ConfigReader.read(file).toString()).contains("in " + System.getenv("PATH"));
        assertThat(ConfigFiles.asWritten(file).objects().values())
                .map(member -> ConfigObjects.text(member.value()))
                .anyMatch(json -> json.contains("\"!env in ${PATH}\""));

        assertThat(errors(ConfigReader.check(file, Files.readString(file), Scope.COMPLETE, /* isShared= */ true)))
                .singleElement()
                .asString()
                .contains(rejection);
        assertThatThrownBy(() -> ConfigFiles.read(List.of(file))).hasMessageContaining(rejection);
        assertThatThrownBy(() -> ConfigFiles.objects("body", text)).hasMessageContaining(rejection);
        assertThatThrownBy(() -> ConfigObjects.member("stored", text)).hasMessageContaining(rejection);
    }

    @Test
    void theNameOfAHostMayComeFromTheEnvironment() throws IOException {
        Path file = write("pool: app");
        String text = Files.readString(file);

        Files.writeString(file, text.replace("\"*\"", env("shop.example")));
        Configuration read = ((ConfigResult.Valid) ConfigReader.read(file)).configuration();
        assertThat(read.hosts().getFirst().pattern()).hasToString("shop.example");
        assertThat(ConfigFiles.asWritten(file).objects().keySet().toString()).contains("${HEADGATE_TEST_UNSET:-");

        Files.writeString(file, text.replace("\"*\"", "!env '${HEADGATE_TEST_UNSET}'"));
        assertThat(errors(ConfigReader.read(file))).singleElement().asString().contains("is not set");

        Files.writeString(file, "hosts: { !env '${PATH}': {} }");
        assertThatThrownBy(() -> ConfigFiles.read(List.of(file))).hasMessageContaining("!env works only in");
    }

    @ParameterizedTest
    @ValueSource(strings = {"!env '${PATH}': a", "pool: !env [a]", "name: &a !env '${PATH}', *a : b"})
    void theTagAppliesOnlyToOneValue(String route) throws IOException {
        assertThat(errors(ConfigReader.read(write(route))))
                .singleElement()
                .asString()
                .contains("applies to one value");
    }
}
