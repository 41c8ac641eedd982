package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreLoopback;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.RefusedException;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members with a small heap, each in its own process. */
@Tag("system-store")
final class StoreHeapTest {
    private static final int SMALL_MIB = 112;

    /** More than fit into that heap. */
    private static final int MOST_PUTS = 100;

    private static final int TINY_MIB = 36;
    private static final int PUTS_BEYOND_TINY_HEAP = 30;

    private static final int CLIENTS = 16;

    private static final Bytes LARGE = Bytes.wrap(new byte[1_400_000]);

    @TempDir
    private Path folder = Path.of("");

    private final StoreLoopback network = StoreLoopback.of(1);
    private final URI client =
            URI.create("http://127.0.0.1:" + network.client(0).getPort());

    private long lastRevision;

    private StoreMemberProcess member(int heapMebibytes) {
        return new StoreMemberProcess(
                "member",
                QuickJava.headgate(
                        List.of("-Xmx" + heapMebibytes + "m", "-XX:+UseCompactObjectHeaders"),
                        "store",
                        "serve",
                        "--data",
                        folder.resolve("data").toString(),
                        "--listen-client",
                        client.toString(),
                        "--listen-peer",
                        "http://127.0.0.1:" + network.peer(0).getPort()),
                folder.resolve("log"));
    }

    @Test
    void aStoreThatFillsTheHeapRefusesToGrowAndDoesEverythingElse() throws Exception {
        try (StoreMemberProcess member = member(SMALL_MIB)) {
            member.start();
            try (EtcdStore store = EtcdStore.connect(List.of(client), /* tls= */ null, Await.LIMIT)) {
                awaitPut(member);
                fill(store);
                assertThat(store.get(Bytes.of("a"))).as(said(member)).isPresent();
                store.delete(KeyRange.prefix(Bytes.of("key")));
                store.compact(lastRevision + 1);
                awaitPut(member);
            }
            member.terminate();
        }
    }

    /** Writes a fixed amount: how much a member accepts until it is full depends on when the collector runs. */
    @Test
    void aMemberWhoseDataDoNotFitTheHeapExitsWithTheReason() throws Exception {
        try (StoreMemberProcess member = member(2 * SMALL_MIB)) {
            member.start();
            try (EtcdStore store = EtcdStore.connect(List.of(client), /* tls= */ null, Await.LIMIT)) {
                awaitPut(member);
                for (int i = 0; i < PUTS_BEYOND_TINY_HEAP; i++) {
                    store.put(key(i), LARGE);
                }
            }
            member.terminate();
        }
        try (StoreMemberProcess smaller = member(TINY_MIB)) {
            smaller.start();
            assertThat(smaller.awaitOwnEnd(Await.LIMIT)).contains("the data does not fit in the heap");
        }
    }

    private void awaitPut(StoreMemberProcess member) throws Exception {
        Await.until(
                () -> "it takes a put: " + said(member),
                () -> RunningStore.headgate("store", "put", "a", "1", "--endpoints", client.getAuthority())
                                .exitCode()
                        == 0);
    }

    private static String said(StoreMemberProcess member) {
        try {
            return member.lastWords();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Clients put large values, all at once, until each of them is refused. */
    private void fill(EtcdStore store) throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> filling = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int first = client;
                filling.add(clients.submit(() -> fill(store, first)));
            }
            for (Future<Long> last : filling) {
                lastRevision = Math.max(lastRevision, last.get());
            }
        }
    }

    /** Returns the revision of the last put that was taken. */
    private static long fill(EtcdStore store, int client) {
        long revision = 0;
        try {
            for (int i = client; i < MOST_PUTS; i += CLIENTS) {
                revision = store.put(key(i), LARGE);
            }
        } catch (RefusedException _) {
            return revision;
        }
        throw new AssertionError(MOST_PUTS + " puts were taken by a heap of " + SMALL_MIB + " MiB");
    }

    private static Bytes key(int number) {
        return Bytes.of("key" + number);
    }
}
