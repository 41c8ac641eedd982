package io.headgate.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node whose responses are ten times its cache's memory through a restart, a crash and a handover. */
@Tag("system-node")
@Tag("exhaustive")
class DiskCacheSystemTest {
    private static final int PAGES = 400;
    private static final int PAGE_BYTES = 105_000;
    private static final int CLIENTS = 3;

    /** Every tenth page varies, so it has a second file for its {@code Vary} names. */
    private static final int FILES = PAGES + PAGES / 10;

    private final int port = FreePorts.next();
    private final List<Integer> fetched = new CopyOnWriteArrayList<>();
    private final StubBackend origin = StubBackend.start(this::respond);
    private HttpClient client = newClient();

    @TempDir
    Path directory = Path.of("");

    @AfterEach
    void close() {
        client.close();
        origin.close();
    }

    private static HttpClient newClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    /** Closes the idle connections, for which a draining node would wait. */
    private void disconnect() {
        client.close();
        client = newClient();
    }

    private static byte[] body(int page) {
        var bytes = new byte[PAGE_BYTES];
        new Random(page).nextBytes(bytes);
        return bytes;
    }

    private StubBackend.Reply respond(StubBackend.Request request) {
        if (!request.method().equals("GET")) {
            return StubBackend.Reply.of(204);
        }
        int page = Integer.parseInt(request.path().substring(1));
        fetched.add(page);
        // On a connection that stays open, the JDK's server waits 40 ms for an acknowledgement.
        var reply = StubBackend.Reply.of(200, body(page))
                .header("cache-control", "max-age=3600")
                .header("connection", "close");
        return page % 10 == 0 ? reply.header("vary", "accept-language") : reply;
    }

    private HttpRequest.Builder request(int page) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + page))
                .timeout(Await.LIMIT);
    }

    /** Returns the header {@code Cache-Status}. */
    private String get(int page) throws Exception {
        HttpResponse<byte[]> response = client.send(request(page).build(), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(Arrays.equals(response.body(), body(page)))
                .as("page %d is intact", page)
                .isTrue();
        return response.headers().firstValue("cache-status").orElseThrow();
    }

    /** Requests every page, and returns those that the origin has been asked for since the last call. */
    private List<Integer> getAll() throws Exception {
        for (int page = 0; page < PAGES; page++) {
            get(page);
        }
        List<Integer> pages = List.copyOf(fetched);
        fetched.clear();
        return pages;
    }

    private Path configure(String disk) throws IOException {
        return Files.writeString(directory.resolve("front.yaml"), """
                listeners: { web: { bind: "127.0.0.1:%d" } }
                cache: { memory: 4MiB%s }
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                hosts: { "*": { routes: [{ pool: app, cache: true }] } }
                """.formatted(port, disk, origin.port()));
    }

    private NodeProcess start(String name) throws Exception {
        String file = configure(", disk: 100MiB").toString();
        var run = List.of(
                "run",
                file,
                "--workers",
                "2",
                "--data",
                directory.resolve("data").toString());
        return new NodeProcess(Files.createDirectory(directory.resolve(name)), Map.of(), run);
    }

    /** Returns the files of entries. Lists only names, because the node may be renaming and deleting files. */
    private List<Path> files() {
        return Stream.of(directory.resolve("data/cache"))
                .flatMap(DiskCacheSystemTest::children)
                .flatMap(DiskCacheSystemTest::children)
                .flatMap(DiskCacheSystemTest::children)
                .filter(file -> String.valueOf(file.getFileName()).matches("\\p{XDigit}{16}-\\p{XDigit}{16}"))
                .toList();
    }

    private static Stream<Path> children(Path parent) {
        String[] names = parent.toFile().list();
        return names == null ? Stream.empty() : Stream.of(names).map(parent::resolve);
    }

    /** Repeats the requests, because a slow disk makes the node skip writes. */
    private void fill() throws Exception {
        Await.until("all pages are on disk", () -> getAll().isEmpty() && files().size() == FILES);
    }

    @Test
    void responsesAreServedFromDiskAfterARestartACrashAndAHandover() throws Exception {
        try (var node = start("first")) {
            node.await("ready:");
            fill();
            disconnect();
            node.stop();
            Await.until("the node exits", () -> !node.now().isAlive());
        }
        try (var node = start("restarted")) {
            node.await("ready:");
            assertThat(getAll()).as(node.said()).isEmpty();
            node.now().destroyForcibly();
            Await.until("the node is killed", () -> !node.now().isAlive());
        }
        damageOneBody();
        try (var node = start("crashed")) {
            node.await("ready:");
            assertThat(getAll()).as(node.said()).hasSize(1);
            fill();
            client.send(request(1).DELETE().build(), HttpResponse.BodyHandlers.discarding());

            List<Integer> refetched = handOverUnderLoad(node);
            // A response that the old process stores too late for the disk removes the file that it replaces.
            assertThat(getAll())
                    .as(node.said())
                    .contains(1)
                    .hasSizeLessThanOrEqualTo(1 + CLIENTS)
                    .allMatch(page -> page == 1 || refetched.contains(page));
            fill();
            assertThat(node.said()).doesNotContain("The cache directory");

            configure("");
            Await.until("the files are deleted", () -> files().isEmpty());
        }
    }

    private void damageOneBody() throws IOException {
        Path file = files().stream()
                .filter(each -> each.toFile().length() > PAGE_BYTES)
                .findFirst()
                .orElseThrow();
        byte[] content = Files.readAllBytes(file);
        content[PAGE_BYTES / 2] ^= 1;
        Files.write(file, content);
    }

    /**
     * Returns the pages that were fetched meanwhile: while it drains, the old process forwards what is on disk only.
     * The load leaves out the first two pages.
     */
    private List<Integer> handOverUnderLoad(NodeProcess node) throws Exception {
        var isDone = new AtomicBoolean();
        var drained = new AtomicInteger();
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> loads = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                var random = new Random(i);
                loads.add(threads.submit(() -> {
                    while (!isDone.get()) {
                        if (get(random.nextInt(2, PAGES)).contains("detail=handover")) {
                            drained.incrementAndGet();
                        }
                    }
                    return null;
                }));
            }
            try {
                assertThat(node.handOver().exitCode()).as(node.said()).isZero();
            } finally {
                isDone.set(true);
            }
            for (Future<?> load : loads) {
                load.get();
            }
        }
        disconnect();
        node.awaitEndOfThoseBefore();
        // Each client may also have had a request in flight when the old process left.
        assertThat(fetched).as(node.said()).hasSizeLessThanOrEqualTo(drained.get() + CLIENTS);
        List<Integer> pages = List.copyOf(fetched);
        fetched.clear();
        return pages;
    }
}
