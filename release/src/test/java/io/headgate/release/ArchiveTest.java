package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.release.OtherMachine.Running;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-package")
final class ArchiveTest {
    @TempDir
    private Path folder = Path.of("");

    private static String unpack(OtherMachine machine, Path archive) throws Exception {
        return machine.run(
                        "mkdir -p /opt && tar -xzf \"$1\" -C /opt && tar -tzf \"$1\" | head -n 1 | tr -d '/\\n'",
                        machine.bring(archive))
                .ok();
    }

    private static void servesTheExample(OtherMachine machine, String launcher, List<String> environment)
            throws Exception {
        List<String> command = List.of(launcher, "run", "/opt/headgate/docs/examples/front.yaml");
        Running node = machine.start(OtherMachine.SYSTEM, OtherMachine.ROOT, environment, command);
        node.awaitLine("ready:");
        assertThat(machine.run("curl -sS http://127.0.0.1:8080/hello").ok()).isEqualTo("hello from Headgate\n");
        // A successor is started by the name that stands for the newest version.
        assertThat(machine.run(
                                "tr '\\0' '\\n' </proc/$1/cmdline",
                                Long.toString(node.process().pid()))
                        .ok())
                .contains("-Dheadgate.launcher=" + launcher + "\n");
        assertThat(node.stop()).isZero();
    }

    /** Returns the encodings of the responses to clients that prefer zstd and Brotli, and also accept gzip. */
    private static String encodings(OtherMachine machine, String launcher, String temporaryDirectory) throws Exception {
        machine.run("printf %s \"$1\" >/opt/compress.yaml", """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ respond: { body: hello }, compress: { min-size: 1 } }] } }
                """).ok();
        List<String> environment = List.of(
                "PATH=/usr/bin:/bin",
                "JAVA_HOME=/opt/headgate/runtime",
                "HEADGATE_OPTS=-Djava.io.tmpdir=" + temporaryDirectory);
        Running node = machine.start(
                OtherMachine.SYSTEM, OtherMachine.ROOT, environment, List.of(launcher, "run", "/opt/compress.yaml"));
        node.awaitLine("ready:");
        String encodings = machine.run("""
                for best in zstd br; do
                  curl -sS --compressed -H "Accept-Encoding: $best, gzip;q=0.5" -w ' %header{content-encoding}\\n' \\
                    http://127.0.0.1:8080/
                done
                """).ok();
        assertThat(node.stop()).isZero();
        return encodings;
    }

    @Test
    @Tag("exhaustive")
    void onlyThePortableArchiveNeedsATemporaryDirectoryForZstdAndBrotli() throws Exception {
        Counterparts.require("curl");
        MadePackages made = MadePackages.get();
        try (var machine = OtherMachine.start(folder)) {
            machine.run("mv /opt/$1 /opt/headgate", unpack(machine, made.find("*-linux-*.tar.gz")))
                    .ok();
            String portable = "/opt/" + unpack(machine, made.find("*-portable.tar.gz")) + "/bin/headgate";
            String unusable = "/dev/null/tmp"; // Netty would create a directory that is merely missing

            assertThat(encodings(machine, "/opt/headgate/bin/headgate", unusable))
                    .isEqualTo("hello zstd\nhello br\n");
            assertThat(encodings(machine, portable, "/opt")).isEqualTo("hello zstd\nhello br\n");
            assertThat(encodings(machine, portable, unusable)).isEqualTo("hello gzip\nhello gzip\n");
        }
    }

    @Test
    void archivesServeWithAndWithoutAJavaOfTheirOwn() throws Exception {
        Counterparts.require("curl");
        MadePackages made = MadePackages.get();
        try (var machine = OtherMachine.start(folder)) {
            String complete = unpack(machine, made.find("*-linux-*.tar.gz"));
            // As people keep several versions beside each other.
            machine.run("mv /opt/$1 /opt/headgate-1 && ln -s headgate-1 /opt/headgate", complete)
                    .ok();
            assertThat(machine.run("/opt/headgate/bin/headgate version").ok())
                    .matches("headgate [0-9]+[.][^ ]+, Java .*\\s*");
            servesTheExample(machine, "/opt/headgate/bin/headgate", List.of("PATH="));

            String portable = "/opt/" + unpack(machine, made.find("*-portable.tar.gz")) + "/bin/headgate";
            assertThat(machine.run("! " + portable + " version").ok()).contains("no Java 25 or newer found");
            servesTheExample(machine, portable, List.of("PATH=/usr/bin:/bin", "JAVA_HOME=/opt/headgate/runtime"));
        }
    }

    @Test
    @Tag("exhaustive")
    void anArchiveUsesItsOwnAotCachesUntilTheyNoLongerFit() throws Exception {
        String archive = MadePackages.get().trained("*-linux-*.tar.gz").toString();
        Shell.run("tar", "-xzf", archive, "--strip-components=1", "-C", folder.toString())
                .ok();
        String launcher = folder.resolve("bin/headgate").toString();
        // With this option, Java exits if it cannot use the cache.
        Map<String, String> strict = Map.of("HEADGATE_JAVA_HOME", "", "HEADGATE_OPTS", "-XX:AOTMode=on");

        Shell.run(folder, strict, List.of(launcher, "--make-cache")).ok();

        assertThat(folder.resolve("lib")).isDirectoryNotContaining("glob:**.aot");
        assertThat(folder.resolve("lib/aot/store.aot")).isNotEmptyFile();
        Shell.run(folder, strict, List.of(launcher, "store", "--help")).ok();

        // As after a copy that does not preserve times.
        Files.setLastModifiedTime(folder.resolve("lib/headgate.jar"), FileTime.from(Instant.now()));
        assertThat(Shell.run(folder, strict, List.of(launcher, "version")).exitCode())
                .isNotZero();

        Shell.run(folder, strict, List.of(launcher, "--make-cache")).ok();

        Shell.run(folder, strict, List.of(launcher, "version")).ok();
    }

    @Test
    void aCloneServesTheExample() throws Exception {
        MadePackages made = MadePackages.get();
        int port = FreePorts.next();
        String example = Files.readString(made.clone.resolve("docs/examples/front.yaml"));
        Path file = Files.writeString(
                folder.resolve("front.yaml"),
                example.replaceFirst("(?m)^admin:.*$", "").replace("127.0.0.1:8080", "127.0.0.1:" + port));
        Path log = folder.resolve("log");
        var command = new ProcessBuilder("./headgate", "run", file.toString(), "--data", folder.toString());
        command.environment().put("HEADGATE_JAVA_HOME", System.getProperty("java.home"));
        var node = new Running(
                command.directory(made.clone.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                log);
        try {
            node.awaitLine("ready:");
            try (var answer =
                    URI.create("http://127.0.0.1:" + port + "/hello").toURL().openStream()) {
                assertThat(answer).hasContent("hello from Headgate\n");
            }
            assertThat(node.stop()).isZero();
        } finally {
            node.process().destroyForcibly();
        }
    }

    @Test
    @Tag("exhaustive")
    void aSecondRunElsewhereWritesTheSameBytes() throws Exception {
        MadePackages made = MadePackages.get();
        Path again = folder.resolve("again");
        made.headgate(
                        Map.of("TZ", "Asia/Tokyo", "LC_ALL", "C", "HEADGATE_OPTS", ""),
                        "package",
                        "archive",
                        "--training=0",
                        "--to",
                        again.toString())
                .ok();
        try (var archives = Files.newDirectoryStream(again)) {
            int compared = 0;
            for (Path archive : archives) {
                assertThat(Files.mismatch(archive, made.dist.resolve(archive.getFileName())))
                        .as(archive.toString())
                        .isEqualTo(-1);
                compared++;
            }
            assertThat(compared).isEqualTo(1);
        }
    }
}
