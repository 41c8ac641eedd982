package io.headgate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.tools.Checkout.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code tools/counterparts} with an empty cache and a stub of micromamba. */
@Tag("slow")
class CounterpartsScriptTest {
    /** Installs a caddy of the version that replaces the placeholder, and logs its command. */
    private static final String MICROMAMBA = """
            echo "$1" >>"${0%%/*}/calls"
            while [ "$1" != --prefix ]; do shift; done
            mkdir -p "$2/bin"
            printf '#!/bin/sh\\necho v%s\\n' >"$2/bin/caddy"
            chmod +x "$2/bin/caddy"
            """;

    @TempDir
    private Path directory = Path.of("");

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Runs shell commands in the checkout, with the stubs first on the PATH. */
    private Output run(String commands) throws Exception {
        String script = "exec 2>&1; export HEADGATE_COUNTERPARTS=\"$1/the cache\" PATH=\"$1:$PATH\"; " + commands;
        return new Checkout(Path.of("..")).capture(List.of("sh", "-c", script, "sh", directory.toString()));
    }

    @Test
    void aProgramIsInstalledOnceAndUpdatedWhenItIsADayOld() throws Exception {
        program("micromamba", MICROMAMBA.formatted("9.1.0"));
        assertThat(run("tools/counterparts install caddy").text()).endsWith("counterparts: caddy 9.1.0\n");
        assertThat(run("PATH=$(tools/counterparts path) caddy version")).isEqualTo(new Output(0, "v9.1.0\n"));

        program("micromamba", MICROMAMBA.formatted("9.2.0"));
        assertThat(run("tools/counterparts install caddy")).isEqualTo(new Output(0, "counterparts: caddy 9.1.0\n"));

        assertThat(run("find \"$HEADGATE_COUNTERPARTS\" -exec touch -t 200001010000 {} +")
                        .exitCode())
                .isZero();
        assertThat(run("tools/counterparts install caddy").text()).endsWith("counterparts: caddy 9.2.0\n");
        assertThat(directory.resolve("calls")).hasContent("create\nupdate\n");
        assertThat(directory.resolve("the cache/versions.txt")).hasContent("caddy 9.2.0 (conda)");
    }

    @Test
    void withoutItsSourceAProgramOnThePathIsUsedOnlyIfItIsNewEnough() throws Exception {
        program("micromamba", "exit 1");

        program("caddy", "echo v2.100.0");
        Output current = run("tools/counterparts install caddy");
        assertThat(current.exitCode()).isZero();
        assertThat(current.text()).contains("could not fetch caddy", "caddy 2.100.0");

        program("caddy", "echo v2.6.2");
        assertThat(run("tools/counterparts install caddy").text()).containsPattern("caddy [0-9.]+ or newer is missing");
        assertThat(run("tools/counterparts install caddy 2>/dev/null")).isEqualTo(new Output(1, "caddy\n"));
    }

    @Test
    void aProgramThatDoesNotStartIsReportedWithItsError() throws Exception {
        program("micromamba", "exit 1");
        program("caddy", "echo 'libc is too old'; exit 1");

        assertThat(run("tools/counterparts install caddy").text()).contains("failed: libc is too old", "is missing");
    }

    @Test
    void aProgramFromNpmNeedsACurrentNodeJs() throws Exception {
        program("npm", "exit 0");
        String node = "[ \"$1\" = --version ] && echo v%s || echo 99.0";

        program("node", node.formatted("26.0.0"));
        assertThat(run("tools/counterparts install axe-core").text()).endsWith("counterparts: axe-core 99.0\n");

        program("node", node.formatted("24.9.0"));
        Output old = run("tools/counterparts install axe-core");
        assertThat(old.exitCode()).isEqualTo(1);
        assertThat(old.text()).contains("axe-core needs Node.js 26 or newer; the PATH has 24.9.0");
    }

    @Test
    void fetchNamesAMissingSystemPackageInsteadOfInstallingIt() throws Exception {
        program("dpkg-query", "echo installed 0.1");
        program("apt-get", "echo \"$1\" >>\"${0%/*}/calls\"");

        Output output = run("CI= tools/counterparts fetch dig jq");

        assertThat(output.exitCode()).isEqualTo(1);
        assertThat(output.text()).contains("apt-get install --no-install-recommends bind9-dnsutils jq\n");
        assertThat(directory.resolve("calls")).doesNotExist();
    }

    @Test
    void anUnknownProgramIsAUsageError() throws Exception {
        Output output = run("tools/counterparts install cady");

        assertThat(output.exitCode()).isEqualTo(2);
        assertThat(output.text()).contains("unknown program: cady");
    }
}
