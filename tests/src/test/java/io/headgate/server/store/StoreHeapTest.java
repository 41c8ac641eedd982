package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreLoopback;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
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
    private static final int CLIENTS = 8;

    private static final Bytes LARGE = Bytes.wrap(new byte[1_400_000]);

    @TempDir
    private Path folder = Path.of("");

    private final StoreLoopback network = StoreLoopback.of(1);
    private final URI client =
            URI.create("http://127.0.0.1:" + network.client(0).getPort());

    private StoreMemberProcess member(int heapMebibytes, long cacheBytes) {
        return new StoreMemberProcess(
                "member",
                QuickJava.headgate(
                        List.of("-Xmx" + heapMebibytes + "m", "-XX:+UseCompactObjectHeaders"),
                        "store",
                        "serve",
                        "--data",
                        folder.resolve("data").toString(),
                        "--cache-bytes",
                        String.valueOf(cacheBytes),
                        "--listen-client",
                        client.toString(),
                        "--listen-peer",
                        "http://127.0.0.1:" + network.peer(0).getPort()),
                folder.resolve("log"));
    }

    @Test
    @Tag("exhaustive")
    void aMemberHoldsMoreThanItsHeap() throws Exception {
        holds(/* heapMebibytes= */ 96, /* values= */ 80);
    }

    @Test
    @Tag("exhaustive")
    void aMemberHoldsThreeTimesItsHeap() throws Exception {
        holds(/* heapMebibytes= */ 128, /* values= */ 300);
    }

    private void holds(int heapMebibytes, int values) throws Exception {
        try (StoreMemberProcess member = member(heapMebibytes, /* cacheBytes= */ 1L << 30)) {
            member.start();
            try (EtcdStore store = connect()) {
                awaitPut(member);
                fill(store, values);
            }
            assertThat(said(member)).contains("the page cache is limited to a quarter of the heap");
            member.kill();

            member.start();
            awaitPut(member);
            assertThat(run("get", "key", "--prefix", "--keys-only").out().lines())
                    .hasSize(values);
            try (EtcdStore store = connect()) {
                assertThat(store.range(KeyRange.prefix(Bytes.of("key")), /* limit= */ 80).stream()
                                .filter(read -> read.value().equals(LARGE))
                                .count())
                        .isEqualTo(80);
                for (int i = 0; i < values; i++) {
                    assertThat(store.get(key(i)).filter(read -> read.value().equals(LARGE)))
                            .as(said(member))
                            .isPresent();
                }
            }
            assertThat(run("del", "key", "--prefix").exitCode()).isZero();
            assertThat(run("status").exitCode()).isZero();
        }
    }

    private EtcdStore connect() throws IOException {
        return EtcdStore.connect(List.of(client), /* tls= */ null, Await.LIMIT);
    }

    private RunningStore.Run run(String... arguments) {
        List<String> words = new ArrayList<>(List.of("store"));
        words.addAll(List.of(arguments));
        words.addAll(List.of("--endpoints", client.getAuthority()));
        return RunningStore.headgate(words.toArray(String[]::new));
    }

    private void awaitPut(StoreMemberProcess member) throws Exception {
        Await.until(
                () -> "it takes a put: " + said(member),
                () -> run("put", "a", "1").exitCode() == 0);
    }

    private static String said(StoreMemberProcess member) {
        try {
            return member.lastWords();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Puts large values from several clients at once. */
    private static void fill(EtcdStore store, int values) throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<Long>> puts = new ArrayList<>();
            for (int i = 0; i < values; i++) {
                Bytes key = key(i);
                puts.add(clients.submit(() -> store.put(key, LARGE)));
            }
            for (Future<Long> put : puts) {
                put.get();
            }
        }
    }

    private static Bytes key(int number) {
        return Bytes.of("key" + number);
    }
}
