package io.headgate.proxy.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the bounds in {@link FileLimits}. Isolated, because the limit on open files is the process's. */
@Isolated
final class FileLimitsTest {
    private static final FileVersion VERSION = new FileVersion(FileLimits.SMALL_FILE_BYTES + 1, 0, 0);
    private static final FileHeaders HEADERS =
            new FileHeaders(VERSION, "text/plain", /* encoding= */ null, /* varies= */ false);

    @TempDir
    private Path directory;

    private final RunningProxy proxy = new RunningProxy(4);
    private final ObservedFileOpener disk = new ObservedFileOpener(FileOpener.system());

    @AfterEach
    void nothingStaysOpen() throws Exception {
        disk.recover();
        proxy.close();
        Await.until(() -> "0 open files, not " + disk.openFiles, () -> disk.openFiles.get() == 0);
    }

    private FileRoot root() {
        return new FileRoot(directory, List.of(), () -> disk);
    }

    private void serveFiles() throws IOException {
        Files.write(directory.resolve("small"), new byte[1]);
        Files.write(directory.resolve("large"), new byte[(int) VERSION.size()]);
        proxy.serve(SnapshotBuilder.to().filters(FileTransferTest.filter(root())));
    }

    @Test
    void aLargeFileGets503WhileTooManyAreOpen() throws Exception {
        int limit = FileDescriptorGuard.allowed() / FileLimits.DESCRIPTOR_LIMIT_DIVISOR;
        assumeTrue(limit <= 1 << 20, "the process may open too many files");
        serveFiles();
        FileRoot root = root();
        List<LargeFile> open = new ArrayList<>();
        try {
            // The files of earlier tests are closed in the background.
            Await.until(() -> limit + " open files, not " + open.size(), () -> {
                while (open.size() < limit
                        && LargeFile.adopt(HEADERS, new StubFile(), root) instanceof LargeFile file) {
                    open.add(file);
                }
                return open.size() == limit;
            });

            assertThat(proxy.get("/large").body()).isEqualTo("503 Service Unavailable: too-many-open-files\n");
            assertThat(proxy.get("/small").status()).isEqualTo(200);
            assertThat(open.getFirst().isReusable())
                    .as("cached while descriptors are scarce")
                    .isFalse();

            open.removeLast().release();
            Await.until("the large file", () -> proxy.get("/large").status() == 200);
        } finally {
            var last = new StubFile();
            open.forEach(LargeFile::release);
            root.closeLater(last::close);
            Await.until("the files to be closed", () -> last.isClosed);
        }
    }

    @Test
    void theCacheHasALimitOnBytes() throws Exception {
        assertOldestIsEvicted(/* capacity= */ 4, (int) (FileLimits.CACHE_BYTES / 4));
    }

    @Tag("exhaustive")
    @Test
    void theCacheHasALimitOnEntries() throws Exception {
        assertOldestIsEvicted(FileLimits.CACHE_ENTRIES, /* entryBytes= */ 0);
    }

    private void assertOldestIsEvicted(int capacity, int entryBytes) throws Exception {
        var cache = new WorkerLocal<>(FileCache.class, FileLimitsTest::cacheWithoutSweep, FileCache.LOCAL::close);
        FileRoot root = root();
        List<StubFile> files = List.of(new StubFile(), new StubFile());
        HttpFilter lookUp = request -> {
            int id = Integer.parseInt(request.originalTarget().substring(1));
            FileLookupResult result = id < files.size()
                    ? LargeFile.adopt(HEADERS, files.get(id), root)
                    : FileLookupResult.Missing.NO_FILE;
            var lookup = new StubLookup(root, id, entryBytes, result);
            return request.local(cache)
                    .lookUp(request, lookup, (_, _) -> new FilterResult.Respond(LocalResponse.error(404, "done")));
        };
        proxy.serve(SnapshotBuilder.to().filters(lookUp));

        // Each connection may reach another worker.
        for (int id = 0; id <= capacity; id++) {
            assertThat(files.getFirst().isClosed).isFalse();
            proxy.get("/" + id);
        }

        Await.until("the oldest file to be closed", () -> files.getFirst().isClosed);
        assertThat(files.getLast().isClosed).isFalse();
    }

    /** Returns a cache on {@code loop} whose entries leave only by eviction, however long the test takes. */
    private static FileCache cacheWithoutSweep(ScheduledExecutorService loop, SharedResources shared) {
        return FileCache.LOCAL.create(
                new ScheduledThreadPoolExecutor(0) {
                    @Override
                    public void execute(Runnable task) {
                        loop.execute(task);
                    }

                    @Override
                    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                        return loop.schedule(() -> {}, delay, unit);
                    }
                },
                shared);
    }

    @Tag("exhaustive")
    @Timeout(120)
    @Test
    void aHungLookupGets503AndAHungReadFailsItsResponse() throws Exception {
        serveFiles();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            disk.hang("read");
            // A small file is read during its lookup, and a large one during its transfer.
            CompletableFuture<HttpResponse<String>> small = client.sendAsync(get("/small"), BodyHandlers.ofString());
            try {
                assertThatIOException().isThrownBy(() -> client.send(get("/large"), BodyHandlers.discarding()));
                assertThat(small.get().body()).isEqualTo("503 Service Unavailable: disk-busy\n");
            } finally {
                disk.recover();
            }
            assertThat(client.send(get("/large"), BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }

    private HttpRequest get(String path) {
        int port = proxy.proxy().localAddress(SnapshotBuilder.LISTENER).getPort();
        return HttpRequest.newBuilder(URI.create("http://localhost:" + port + path))
                .build();
    }

    private record StubLookup(FileRoot root, int id, int pathBytes, FileLookupResult result) implements FileLookup {
        @Override
        public FileLookupResult run(FileRoot.Resolved directory) {
            return result;
        }
    }

    /** A file that needs no descriptor, and cannot be read. */
    private static final class StubFile implements OpenFile, OpenFile.PageCache {
        volatile boolean isClosed;

        @Override
        public FileVersion version() {
            return VERSION;
        }

        @Override
        public int read(ByteBuffer into, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isRewritten() {
            return false;
        }

        @Override
        public PageCache pageCache() {
            return this;
        }

        @Override
        public int readCached(ByteBuffer into, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isKnownToHaveChanged() {
            return false;
        }

        @Override
        public boolean isKnownToBeRewritten(boolean ifUndecided) {
            return false;
        }

        @Override
        public FileChannel readAhead(long position, long count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
