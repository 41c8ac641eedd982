package io.headgate.proxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.testkit.Await;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what listings cost: their memory, and the reads of concurrent requests. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // each test calls serve
final class DirectoryListingsTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    /** The default heap in a container of 256 MiB. */
    private static final long SMALL_HEAP_BYTES = 128 << 20;

    @TempDir
    private Path directory;

    private final ObservedFileOpener disk = new ObservedFileOpener(FileOpener.system());
    private SharedResources shared;
    private Proxy proxy;

    private void serve(long heapBytes) throws IOException {
        shared = new SharedResources(heapBytes);
        proxy = new Proxy(TestWorkers.orElse(4), IoTransport.NIO, _ -> {}, shared);
        var site = new StaticSite(
                new FileRoot(directory, List.of(), () -> disk),
                List.of(StaticSite.Candidate.REQUEST_PATH),
                /* index= */ List.of(),
                ListingFormat.HTML,
                /* redirectsToIndex= */ false,
                /* canonicalRedirects= */ false,
                /* precompressed= */ List.of(),
                /* isAlwaysPrecompressed= */ false,
                new MediaTypes(Map.of(), MediaTypes.DEFAULT_TYPE, /* charset= */ null),
                HiddenNames.DOT_FILES);
        var filter = new StaticFileFilter(
                site, /* found= */ null, /* followsFixedLinks= */ false, /* fallback= */ null, /* noIndex= */ null);
        proxy.swap(SnapshotBuilder.to().filters(filter).build());
    }

    @AfterEach
    void close() {
        disk.recover();
        proxy.close();
        assertThat(disk.callsOnLoops).isEmpty();
        assertThat(disk.openFiles).hasValue(0);
    }

    private RawHttp1Connection connect() throws IOException {
        return RawHttp1Connection.to(proxy.localAddress(SnapshotBuilder.LISTENER));
    }

    private RawHttp1Connection.Message get() throws IOException {
        try (RawHttp1Connection connection = connect()) {
            return connection.send(GET).read();
        }
    }

    private void createFiles(int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            Files.createFile(directory.resolve("package-1.0." + (1_000_000 + i) + ".deb"));
        }
    }

    @Test
    void theRequestsThatArriveDuringAReadShareTheNext() throws Exception {
        createFiles(0, 1);
        serve(SMALL_HEAP_BYTES);
        disk.hang("list");
        List<RawHttp1Connection> clients = new ArrayList<>(List.of(connect().send(GET)));
        Await.until("the first read", () -> disk.hanging.get() == 1);
        for (int i = 0; i < 40; i++) {
            clients.add(connect().send(GET));
        }
        Await.until("all requests", () -> proxy.connectionActivity().writing == clients.size());
        assertThat(disk.hanging).hasValue(1);

        disk.recover();

        for (RawHttp1Connection client : clients) {
            try (client) {
                assertThat(client.read().body()).contains("package-1.0.1000000.deb");
            }
        }
        assertThat(disk.listings).hasValueLessThan(clients.size());
    }

    @Test
    void aListingOfSeveralChunksArrivesWholeUntilItExceedsTheLimit() throws Exception {
        createFiles(0, 700);
        serve(/* heapBytes= */ 1 << 20);
        NodeBudget sending = shared.budget("shared bodies");
        assertThat(get().body().lines().filter(line -> line.contains(".deb")))
                .hasSize(700)
                .isSorted();
        Await.until("the memory to be free", () -> sending.used() == 0);

        sending.acquire(1 << 20);
        assertThat(get().body()).isEqualTo("503 Service Unavailable: page-memory-full\n");

        createFiles(700, 1_100);
        assertThat(get().body()).isEqualTo("500 Internal Server Error: listing-too-large\n");
    }

    @Test
    @Tag("exhaustive")
    @Timeout(180)
    void slowClientsShareOneCopyOfAHundredThousandEntriesInASmallHeap() throws Exception {
        createFiles(0, 100_000);
        serve(SMALL_HEAP_BYTES);
        NodeBudget sending = shared.budget("shared bodies");
        List<RawHttp1Connection> stalled = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            stalled.add(connect().send(GET));
            assertThat(stalled.getLast().readHead()).startsWith("HTTP/1.1 200");
        }

        String body = get().body();

        assertThat(body.lines().filter(line -> line.contains(".deb")).count()).isEqualTo(100_000);
        assertThat(sending.used()).isBetween(1L, (long) body.length());
        for (RawHttp1Connection client : stalled) {
            client.reset();
        }
        Await.until("the memory to be free", () -> sending.used() == 0);
    }
}
