package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@code headgate cluster init} changes nothing if it cannot use the existing data. */
final class ClusterInitRejectionTest {
    private static final String LISTENER = "listeners: { web: { bind: '127.0.0.1:8080' } }\n";
    private static final String HOST = "hosts: { '*': { routes: [{ respond: { body: ok } }] } }\n";

    @TempDir
    private Path directory = Path.of("");

    private String rejection(String options) {
        String line = ("cluster init --address 127.0.0.1 --name m1 --context"
                        + " rejection-test --file %s/node.yaml --data %s/data --ports %d,%d,%d")
                .formatted(directory, directory, FreePorts.next(), FreePorts.next(), FreePorts.next());
        Run run = RunningStore.headgate((line + options).split(" ", -1));
        assertThat(run.exitCode()).isNotZero();
        return run.err();
    }

    private String rejectionOf(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), text);
        String error = rejection("");
        assertThat(file).hasContent(text);
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(file);
        }
        return error;
    }

    @Test
    void whatCannotBeSharedIsRejectedWithItsPosition() throws IOException {
        assertThat(rejectionOf(LISTENER + HOST.replace("ok", "!env '${NO_SUCH_VARIABLE:-ok}'")))
                .contains("node.yaml:2:", "cannot use !env");
        assertThat(rejectionOf(LISTENER + """
                        hosts: { '*': { routes: [{ pool: app }] } }
                        pools: { app: { endpoints: ['127.0.0.1:9000'], health: { command: [pg_isready] } } }
                        """)).contains("node.yaml:3:", "write the program's path");
        assertThat(rejectionOf(LISTENER + HOST + "sites: { east: {}, west: {} }\n"))
                .contains("--site: missing");
        assertThat(rejectionOf(LISTENER + HOST + "limits: { monthly: { key: 'header:x-key', quota: 9/month } }\n"))
                .contains("quota usage would be lost");
    }

    @Test
    void otherStoresAreRejected() throws IOException {
        assertThat(rejectionOf("node: { name: m1 }\nstore: { endpoints: ['127.0.0.1:2379'] }\n"))
                .contains("uses etcd");
        assertThat(rejectionOf("""
                        node: { name: m1 }
                        member:
                          client: http://127.0.0.1:2379
                          peer: http://127.0.0.1:2380
                          cluster: { m1: 'http://127.0.0.1:2380', m2: 'http://127.0.0.1:2381' }
                        store: {}
                        """)).contains("several members");
    }

    @Test
    void aDamagedBackupIsRejected() throws IOException {
        Path backup = Files.writeString(directory.resolve("a.backup"), "not a backup");
        Path keys = directory.resolve("sealing.keys");
        SealingKeys.append(keys);

        assertThat(rejection(" --restore " + backup)).contains("require each other");
        assertThat(rejection(" --restore " + backup + " --sealing-keys " + keys))
                .contains("a.backup:0: ", "nothing was restored");
        assertThat(directory.resolve("data")).isEmptyDirectory();
        assertThat(directory.resolve("node.yaml")).doesNotExist();
    }
}
