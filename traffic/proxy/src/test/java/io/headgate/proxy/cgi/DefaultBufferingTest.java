package io.headgate.proxy.cgi;

import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A uwsgi pool on a route without the key {@code buffer}. */
@Tag("slow")
final class DefaultBufferingTest {
    private static final int MIB = 1 << 20;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(shared);

    /** Returns an application that reads the variables, and leaves the rest to {@code script}. */
    private static ScriptedEndpoint application(ScriptedEndpoint.Script script) throws IOException {
        return new ScriptedEndpoint((self, wire) -> {
            String header = wire.read(4);
            wire.read(header.charAt(1) | header.charAt(2) << 8);
            script.serve(self, wire);
        });
    }

    private static SnapshotBuilder uwsgi(ScriptedEndpoint endpoint) {
        return SnapshotBuilder.to(endpoint).protocol(Pool.Protocol.UWSGI).bufferingByDefault();
    }

    private static String post(int length) {
        return "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n";
    }

    @Test
    void aSlowUploadOccupiesNoWorker() throws IOException {
        try (ScriptedEndpoint endpoint = application((_, wire) -> wire.send(ScriptedEndpoint.ok(wire.read(4))));
                RawHttp1Connection client =
                        proxy.serve(uwsgi(endpoint)).connect().send(post(4) + "ab")) {
            await("the buffered part", () -> shared.memory().reservedBytes(MemoryUse.SPOOLS) > 0);
            assertThat(endpoint.accepted()).isZero();
            assertThat(client.send("cd").read().body()).isEqualTo("abcd");
        }
    }

    @Test
    void aSlowDownloadOccupiesNoWorker() throws IOException {
        String body = "x".repeat(24 * MIB);
        try (ScriptedEndpoint endpoint = application((_, wire) -> wire.send(ScriptedEndpoint.ok(body)));
                RawHttp1Connection client =
                        proxy.serve(uwsgi(endpoint)).connect().send(post(0))) {
            String head = client.readHead();
            await("the worker", () -> proxy.endpointStats(endpoint).inFlight == 0);
            assertThat(client.readBody(head)).hasSize(body.length());
        }
    }

    @ParameterizedTest
    @CsvSource({"., 0", "., 1", "missing, 8"})
    void withoutSpaceBothBodiesStream(String subdirectory, long diskMib, @TempDir Path directory) throws IOException {
        var storage = new SpoolStorage(
                directory.resolve(subdirectory), 16 * MIB, diskMib * MIB, shared.memory(), ForkJoinPool.commonPool());
        shared.get(SpoolStorage.class, SpoolStorage.OF_OPTIONAL, () -> storage);
        String body = "0123456789a".repeat(MIB);
        try (ScriptedEndpoint endpoint =
                application((_, wire) -> wire.send(ScriptedEndpoint.ok(wire.read(body.length()))))) {
            assertThat(proxy.serve(uwsgi(endpoint))
                            .exchange(post(body.length()) + body)
                            .body()
                            .equals(body))
                    .isTrue();
            await("the space", () -> storage.disk().used() == 0);
        }
    }

    @Test
    void aClientThatWaitsForTheStartOfTheResponseGetsIt() throws IOException {
        try (ScriptedEndpoint endpoint = application((_, wire) -> wire.send(ScriptedEndpoint.ok(wire.read(2))))) {
            proxy.serve(uwsgi(endpoint).listenerTimeouts(MINUTE, MINUTE, Duration.ofSeconds(6)));
            assertThat(proxy.exchange(post(4) + "ab").body()).isEqualTo("ab");
        }
    }
}
