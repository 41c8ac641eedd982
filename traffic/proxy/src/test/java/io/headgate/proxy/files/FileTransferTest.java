package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestCertificate;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests large files, slow disks and clients that leave, on one event loop. */
@Tag("slow")
final class FileTransferTest {
    private static final TestCertificate CERTIFICATE = TestCertificate.of("localhost");

    /** More than the sockets and the client can buffer. */
    private static final int HUGE_BYTES = 48 << 20;

    /** The ways in which a file's bytes reach the client. */
    enum Mode {
        SENDFILE,
        HTTP_2_FROM_PAGE_CACHE,
        TLS_FROM_DISK,
        PORTABLE
    }

    @TempDir
    private Path directory;

    private final RunningProxy proxy = RunningProxy.withExactly(1);
    private ObservedFileOpener disk = new ObservedFileOpener(FileOpener.system());
    private HttpClient client;
    private String origin = "";

    @BeforeEach
    void createClient() throws Exception {
        client = HttpClient.newBuilder()
                .sslContext(TestCertificate.trusting(CERTIFICATE))
                .build();
    }

    @AfterEach
    void nothingBlockedALoopOrStaysOpen() throws Exception {
        disk.recover();
        client.shutdownNow();
        proxy.close();
        Await.until(() -> "0 open files, not " + disk.openFiles, () -> disk.openFiles.get() == 0);
        assertThat(disk.callsOnLoops).isEmpty();
    }

    static HttpFilter filter(FileRoot root) {
        var types = new MediaTypes(Map.of(), MediaTypes.DEFAULT_TYPE, /* charset= */ null);
        var site = new StaticSite(
                root,
                List.of(StaticSite.Candidate.REQUEST_PATH),
                /* index= */ List.of(),
                /* listing= */ null,
                /* redirectsToIndex= */ false,
                /* canonicalRedirects= */ false,
                /* precompressed= */ List.of(),
                /* isAlwaysPrecompressed= */ false,
                types,
                HiddenNames.DOT_FILES);
        return new StaticFileFilter(
                site, /* found= */ null, /* followsFixedLinks= */ false, /* fallback= */ null, /* noIndex= */ null);
    }

    private SnapshotBuilder configuration() {
        return SnapshotBuilder.to().filters(filter(new FileRoot(directory, List.of(), () -> disk)));
    }

    private void serve(Mode mode) throws IOException {
        if (mode == Mode.PORTABLE) {
            disk = new ObservedFileOpener(new PortableFileOpener());
        }
        disk.isCold = mode == Mode.TLS_FROM_DISK;
        boolean tls = mode == Mode.HTTP_2_FROM_PAGE_CACHE || mode == Mode.TLS_FROM_DISK;
        proxy.serve(tls ? configuration().tls(CERTIFICATE.server()) : configuration());
        origin = (tls ? "https" : "http") + "://localhost:"
                + proxy.proxy().localAddress(SnapshotBuilder.LISTENER).getPort();
    }

    private HttpResponse<InputStream> get(Mode mode, String path, String... headers) throws Exception {
        var version = mode == Mode.HTTP_2_FROM_PAGE_CACHE ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1;
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(origin + path)).version(version);
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.version()).isEqualTo(version);
        return response;
    }

    private byte[] randomFile(String name, int size) throws IOException {
        byte[] content = new byte[size];
        new Random(size).nextBytes(content);
        Files.write(directory.resolve(name), content);
        return content;
    }

    /** Creates a file of zeros with an old modification time, so that any write changes that. */
    private Path sparseFile(String name, long size) throws IOException {
        Path path = directory.resolve(name);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(size);
        }
        return Files.setLastModifiedTime(path, FileTime.fromMillis(1_000));
    }

    private static void writeAt(Path path, long position, String text) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            file.writeBytes(text);
        }
    }

    private static String request(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
    }

    @ParameterizedTest
    @EnumSource
    void aLargeFileAndItsRangesArriveIntact(Mode mode) throws Exception {
        byte[] content = randomFile("large", 2_200_001);
        serve(mode);

        assertThat(Arrays.mismatch(get(mode, "/large").body().readAllBytes(), content))
                .isEqualTo(-1);

        HttpResponse<InputStream> response = get(mode, "/large", "range", "bytes=2000000-,5-9");
        String boundary =
                response.headers().firstValue("content-type").orElseThrow().split("=", -1)[1];
        String part = "\r\n--" + boundary + "\r\ncontent-type: application/octet-stream\r\ncontent-range: bytes ";
        assertThat(new String(response.body().readAllBytes(), ISO_8859_1))
                .isEqualTo(part + "2000000-2200000/2200001\r\n\r\n"
                        + new String(content, 2_000_000, 200_001, ISO_8859_1)
                        + part + "5-9/2200001\r\n\r\n"
                        + new String(content, 5, 5, ISO_8859_1)
                        + "\r\n--" + boundary + "--\r\n");
    }

    @ParameterizedTest
    @EnumSource
    void offsetsBeyondFourGibibytesWork(Mode mode) throws Exception {
        long size = 5L << 30;
        writeAt(sparseFile("image", size), size - 100_000, "mark");
        serve(mode);

        HttpResponse<InputStream> response = get(mode, "/image", "range", "bytes=-100000");

        assertThat(response.headers().firstValue("content-range")).hasValue("bytes 5368609120-5368709119/5368709120");
        assertThat(new String(response.body().readAllBytes(), ISO_8859_1))
                .startsWith("mark")
                .hasSize(100_000);
    }

    @ParameterizedTest
    @EnumSource
    void aFileThatIsWrittenOrTruncatedWhileItIsSentFailsTheResponse(Mode mode) throws Exception {
        Path written = sparseFile("written", HUGE_BYTES);
        sparseFile("truncated", HUGE_BYTES);
        serve(mode);

        InputStream first = get(mode, "/written").body();
        writeAt(written, HUGE_BYTES - 3, "new");
        assertThatIOException().isThrownBy(() -> first.skipNBytes(HUGE_BYTES));

        InputStream second = get(mode, "/truncated").body();
        sparseFile("truncated", 100_000);
        assertThatIOException().isThrownBy(second::readAllBytes);
    }

    @ParameterizedTest
    @EnumSource
    void aFileThatIsAppendedToArrivesWithTheLengthInItsHead(Mode mode) throws Exception {
        Path log = sparseFile("log", HUGE_BYTES);
        writeAt(log, HUGE_BYTES - 3, "end");
        serve(mode);

        InputStream body = get(mode, "/log").body();
        writeAt(log, HUGE_BYTES, "more");

        body.skipNBytes(HUGE_BYTES - 3);
        assertThat(body).hasContent("end");
        assertThat(get(mode, "/log", "range", "bytes=-4").body()).hasContent("more");
    }

    @ParameterizedTest
    @EnumSource
    void aFileThatIsOverwrittenByALongerOneFailsTheResponse(Mode mode) throws Exception {
        Path path = sparseFile("image", HUGE_BYTES);
        serve(mode);

        InputStream body = get(mode, "/image").body();
        // One write, so that no check sees the old length with a new time.
        writeAt(path, HUGE_BYTES - 3, "a longer end");

        assertThatIOException().isThrownBy(() -> body.skipNBytes(HUGE_BYTES));
    }

    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "IO_URING", "NIO"})
    void everyTransportSendsAllWindowsAndNoticesAChange(IoTransport transport) throws Exception {
        assumeTrue(transport.unavailability().isEmpty());
        sparseFile("large", 5_000_000);
        Path written = sparseFile("written", HUGE_BYTES);
        try (var other = new Proxy(1, transport, _ -> {})) {
            other.swap(configuration().build());
            origin = "http://localhost:"
                    + other.localAddress(SnapshotBuilder.LISTENER).getPort();

            assertThat(get(Mode.SENDFILE, "/large").body().readAllBytes().length)
                    .isEqualTo(5_000_000);

            InputStream body = get(Mode.SENDFILE, "/written").body();
            writeAt(written, 0, "new");
            assertThatIOException().isThrownBy(() -> body.skipNBytes(HUGE_BYTES));
        }
    }

    @Test
    void aFileThatIsReplacedWhileItIsSentArrivesInItsOldVersion() throws Exception {
        Path path = sparseFile("release", HUGE_BYTES);
        writeAt(path, HUGE_BYTES - 3, "old");
        serve(Mode.SENDFILE);

        InputStream body = get(Mode.SENDFILE, "/release").body();
        Files.move(sparseFile("next", 10), path, StandardCopyOption.ATOMIC_MOVE);

        body.skipNBytes(HUGE_BYTES - 3);
        assertThat(body).hasContent("old");
    }

    @Test
    void aCachedLargeFileThatIsRewrittenIsNotSentWithItsOldLength() throws Exception {
        randomFile("bundle", 100_000);
        serve(Mode.SENDFILE);
        assertThat(proxy.get("/bundle").body()).hasSize(100_000);

        randomFile("bundle", 200_000);

        assertThat(proxy.get("/bundle").body()).hasSize(200_000);
    }

    @Test
    void pipelinedResponsesKeepTheirOrder() throws Exception {
        String large = new String(randomFile("large", 300_000), ISO_8859_1);
        Files.writeString(directory.resolve("small"), "small");
        serve(Mode.SENDFILE);
        try (RawHttp1Connection connection = proxy.connect()) {
            connection.send((request("/large") + request("/small")).repeat(3));
            for (int i = 0; i < 3; i++) {
                assertThat(connection.read().body()).isEqualTo(large);
                assertThat(connection.read().body()).isEqualTo("small");
            }
        }
    }

    @Test
    void theFileOfAClientThatLeavesOrStopsReadingIsClosed() throws Exception {
        sparseFile("huge", HUGE_BYTES);
        Duration patient = Duration.ofMinutes(1);
        proxy.serve(configuration().listenerTimeouts(patient, patient, /* body= */ Duration.ofMillis(50)));
        try (RawHttp1Connection leaving = proxy.connect();
                RawHttp1Connection stalled = proxy.connect()) {
            leaving.send(request("/huge")).readHead();
            stalled.send(request("/huge")).readHead();
            leaving.reset();

            Await.until("the file to be closed", () -> disk.openFiles.get() == 0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SENDFILE", "PORTABLE"})
    void aHungReadDelaysNoOtherRequestAndItsClientMayLeave(Mode mode) throws Exception {
        sparseFile("huge", HUGE_BYTES);
        sparseFile("empty", 0);
        serve(mode);
        disk.hang("read");
        try (RawHttp1Connection waiting = proxy.connect()) {
            waiting.send(request("/huge"));
            Await.until("the read to hang", () -> disk.hanging.get() == 1);

            assertThat(proxy.get("/empty").status()).isEqualTo(200);
            waiting.reset();
        }
    }

    @Test
    void aHungRootDelaysNoOtherRootAndItsRequestsShareTheirLookups(@TempDir Path other) throws Exception {
        Files.writeString(other.resolve("healthy"), "healthy");
        HttpFilter healthy = filter(new FileRoot(other, List.of()));
        HttpFilter hung = filter(new FileRoot(directory, List.of(), () -> disk));
        proxy.serve(SnapshotBuilder.to().filters(request -> {
            boolean isHealthy = request.originalTarget().equals("/healthy");
            return (isHealthy ? healthy : hung).onRequest(request);
        }));
        disk.hang("open");
        int files = FileLimits.THREADS + 1;
        for (int i = 0; i < files; i++) {
            Files.writeString(directory.resolve("file" + i), "content " + i);
        }
        List<RawHttp1Connection> waiting = new ArrayList<>();
        for (int i = 0; i < 2 * files; i++) {
            waiting.add(proxy.connect().send(request("/file" + i % files)));
        }
        Await.until("the root's threads to hang", () -> disk.hanging.get() == FileLimits.THREADS_PER_ROOT);

        assertThat(proxy.get("/healthy").body()).isEqualTo("healthy");

        assertThat(disk.hanging).hasValue(FileLimits.THREADS_PER_ROOT);
        disk.recover();
        for (int i = 0; i < waiting.size(); i++) {
            try (RawHttp1Connection connection = waiting.get(i)) {
                assertThat(connection.read().body()).isEqualTo("content " + i % files);
            }
        }
        assertThat(disk.opens).hasValueLessThan(waiting.size());
    }

    @Test
    void repeatedRequestsShareALookupAndSeeAChange() throws Exception {
        Files.writeString(directory.resolve("page"), "old");
        serve(Mode.SENDFILE);
        int requests = 50;
        try (RawHttp1Connection connection = proxy.connect()) {
            for (int i = 0; i < requests; i++) {
                assertThat(connection.send(request("/page")).read().body()).isEqualTo("old");
            }
        }
        assertThat(disk.opens).hasValueLessThan(requests);

        Files.writeString(directory.resolve("page"), "new");

        Await.until("the new content", () -> proxy.get("/page").body().equals("new"));
    }

    @Test
    void errorsOfTheFileSystemHaveAStatusAndAReason() throws Exception {
        serve(Mode.SENDFILE);
        assertThat(proxy.get("/unreadable").body()).isEqualTo("403 Forbidden: file-permission\n");
        assertThat(proxy.get("/broken").body()).isEqualTo("500 Internal Server Error: file-error\n");
    }
}
