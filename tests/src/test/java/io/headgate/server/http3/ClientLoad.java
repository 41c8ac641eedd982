package io.headgate.server.http3;

import static io.headgate.server.http3.ContentBackend.TEXT;
import static io.headgate.server.http3.Http3Node.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.http3.ContentBackend.PacedDownload;
import io.headgate.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that keep sending HTTP/3 requests to a node, without being told to retry, and record each that fails. */
final class ClientLoad implements AutoCloseable {
    private static final String FORM = "word=posted";

    /** One run of a client. It throws if a request has failed, and otherwise returns their number. */
    private interface Batch {
        int run(int serial) throws Exception;
    }

    private final Http3Node node;
    private final List<Thread> threads = new ArrayList<>();
    private final List<AtomicInteger> batches = new ArrayList<>();
    private final Map<PacedDownload, ClientProgram> downloads = new ConcurrentHashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isStopping;

    ClientLoad(Http3Node node) {
        this.node = node;
        repeat(_ -> curl(50, TEXT, "/?", "--rate", "100/s"));
        repeat(serial -> curl(50, FORM, "/echo?" + serial + "-", "--rate", "100/s", "-d", FORM));
        repeat(_ -> curl(50, TEXT, "/?", "--parallel", "--parallel-max", "8"));
        repeat(_ -> curl(1, TEXT, "/?"));
    }

    private int curl(int count, String body, String target, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--no-progress-meter", url(target + "[1-" + count + "]")));
        arguments.addAll(List.of("-o", "/dev/null", "-w", "%{exitcode} %{http_code} %{size_download}\n"));
        String output = node.curl(node.port, arguments.toArray(String[]::new)).awaitSuccess();
        assertThat(output.lines())
                .filteredOn(line -> !line.equals("0 200 " + body.length()))
                .as("%s", arguments)
                .isEmpty();
        assertThat(output).hasLineCount(count);
        return count;
    }

    private void repeat(Batch batch) {
        var done = new AtomicInteger();
        batches.add(done);
        threads.add(Thread.ofPlatform().daemon().start(() -> {
            for (; !isStopping; done.incrementAndGet()) {
                try {
                    requests.addAndGet(batch.run(done.get()));
                } catch (Exception | AssertionError e) {
                    failures.add(e.toString());
                }
                downloads.keySet().forEach(PacedDownload::step);
            }
        }));
    }

    /** Starts a download with each client. It advances with the other requests, and ends in {@link #finish}. */
    void startDownloads() throws Exception {
        PacedDownload first = node.backend.newDownload();
        start(first, node.curl(node.port, "-o", "saved/" + first.name, url(first.path)));
        PacedDownload second = node.backend.newDownload();
        start(second, node.gtlsclient(node.port, "-q", url(second.path)));
    }

    private void start(PacedDownload download, ClientProgram client) throws Exception {
        downloads.put(download, client);
        Http3Node.awaitStart(download, client);
    }

    /** Waits until each client has ended a batch. */
    void awaitProgress() throws Exception {
        for (Map.Entry<AtomicInteger, Integer> before :
                batches.stream().map(done -> Map.entry(done, done.get())).toList()) {
            Await.until(
                    () -> "a batch, after " + failures, () -> before.getKey().get() > before.getValue());
        }
    }

    /** Completes the downloads, stops the clients, and checks that no request has failed or arrived twice. */
    void finish() throws Exception {
        assertThat(downloads.values()).allMatch(ClientProgram::isRunning, "is still downloading");
        for (Map.Entry<PacedDownload, ClientProgram> download : downloads.entrySet()) {
            download.getKey().finish();
            download.getValue().awaitSuccess();
            node.assertSavedContent(download.getKey().name);
        }
        awaitProgress();
        isStopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.println(requests + " requests and " + downloads.size() + " downloads succeeded");
        assertThat(failures).as(node.process().said()).isEmpty();
        assertThat(node.backend.posts()).isNotEmpty().doesNotHaveDuplicates();
    }

    @Override
    public void close() {
        isStopping = true;
    }
}
