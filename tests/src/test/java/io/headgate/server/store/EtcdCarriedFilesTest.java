package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.server.testing.ServedEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Carried files in a real etcd, which limits the size of a request and the number of its operations. */
@Tag("system-store")
@Tag("exhaustive")
final class EtcdCarriedFilesTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void filesNearTheLimitsApplyAndRollBack() throws IOException {
        var yaml = new StringBuilder("listeners: { web: { bind: \"127.0.0.1:8080\" } }\nhosts: {"
                + " \"*\": { routes: [{ respond: { body: ok } }] } }\nmaps:\n");
        var random = new Random(1);
        for (int i = 0; i < 300; i++) {
            byte[] noise = new byte[i < 5 ? 670 << 10 : 8];
            random.nextBytes(noise);
            Files.writeString(
                    directory.resolve(i + ".map"), "# " + Base64.getEncoder().encodeToString(noise) + "\n");
            yaml.append("  m%d: { key: \"${host}\", file: %1$d.map }\n".formatted(i));
        }
        Path file = Files.writeString(directory.resolve("front.yaml"), yaml);
        try (var etcd = ServedEtcd.in(directory)) {
            assertThat(succeed(etcd, "apply --carry " + file)).contains("+ files/0.map", "+ files/299.map");
            assertThat(succeed(etcd, "apply --carry " + file)).contains("nothing to change");
            Files.writeString(directory.resolve("0.map"), "# small\n");
            assertThat(succeed(etcd, "apply --carry " + file)).contains("~ files/0.map");
            assertThat(succeed(etcd, "rollback 1")).contains("~ files/0.map");
        }
    }

    private static String succeed(ServedEtcd etcd, String arguments) {
        Run run = RunningStore.headgate((arguments + " --endpoints " + etcd.endpoint()).split(" "));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
