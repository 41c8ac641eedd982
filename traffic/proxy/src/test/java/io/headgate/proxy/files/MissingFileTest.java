package io.headgate.proxy.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the cache never hides a file that has just been created. */
final class MissingFileTest {
    @TempDir
    private Path directory;

    private final RunningProxy proxy = RunningProxy.withExactly(1);
    private final ObservedFileOpener disk = new ObservedFileOpener(FileOpener.system());
    private ScriptedEndpoint generator;

    @BeforeEach
    void serve() throws IOException {
        generator = ScriptedEndpoint.saying("generated");
        proxy.serve(SnapshotBuilder.to(generator)
                .filters(FileTransferTest.filter(new FileRoot(directory, List.of(), () -> disk))));
    }

    @AfterEach
    void close() {
        disk.recover();
        proxy.close();
        generator.close();
        assertThat(disk.callsOnLoops).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextRequestFindsANewFile(boolean isCold) throws IOException {
        disk.isCold = isCold;
        assertThat(proxy.get("/new").body()).isEqualTo("generated");
        assertThat(proxy.get("/new").body()).isEqualTo("generated");

        Files.writeString(directory.resolve("new"), "content");

        assertThat(proxy.get("/new").body()).isEqualTo("content");
    }

    @Test
    void aRequestDoesNotShareALookupThatMissedTheFileBeforeItArrived() throws Exception {
        disk.hang("miss");
        try (RawHttp1Connection early = proxy.connect();
                RawHttp1Connection late = proxy.connect()) {
            early.send("GET /new HTTP/1.1\r\nHost: a\r\n\r\n");
            Await.until("the lookup to miss", () -> disk.hanging.get() == 1);
            Files.writeString(directory.resolve("new"), "content");
            late.send("GET /new HTTP/1.1\r\nHost: a\r\n\r\n");
            Await.until("both requests", () -> proxy.listenerStats().requests() == 2);

            disk.recover();

            assertThat(early.read().body()).isEqualTo("generated");
            assertThat(late.read().body()).isEqualTo("content");
        }
    }

    @Test
    void anAbsenceThatTheKernelConfirmsNeedsNoDiskThread() throws IOException {
        Path path = directory.resolve("absent");
        assumeTrue(Files.notExists(path) && disk.isKnownToBeMissing(path.toString()), "needs RESOLVE_CACHED");
        int requests = 20;
        try (RawHttp1Connection connection = proxy.connect()) {
            for (int i = 0; i < requests; i++) {
                connection.send("GET /absent HTTP/1.1\r\nHost: a\r\n\r\n");
                assertThat(connection.read().body()).isEqualTo("generated");
            }
        }
        assertThat(disk.misses).hasValueLessThan(requests);
    }
}
