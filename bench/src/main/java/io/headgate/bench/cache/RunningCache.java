package io.headgate.bench.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** A subject's processes on their core. Closing it stops them and deletes their directory. */
record RunningCache(CacheSubject subject, CacheSubject.Settings settings, ServerProcess server)
        implements AutoCloseable {
    private static final int PAGE_BYTES = 4096;

    /** Starts a subject in a new directory below {@code parent}, and waits for its first response. */
    static RunningCache start(CacheSubject subject, CacheOrigin origin, int cacheMib, Path parent)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(parent, subject.name());
        var settings = new CacheSubject.Settings(directory, BenchPorts.free(1).getFirst(), origin.port(), cacheMib);
        ServerLaunch launch = subject.configure(settings).onCore(ProxyTestbed.SUBJECT_CORE);
        var server = ServerProcess.start(subject.name(), launch, directory.resolve("log"));
        try {
            server.awaitAnswer(settings.port(), OriginBody.KIB_1.path(0));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
        return new RunningCache(subject, settings, server);
    }

    URI url(String path) {
        return URI.create("http://127.0.0.1:" + settings.port() + path);
    }

    /**
     * Requests the paths with the numbers from {@code first} on.
     *
     * @throws BenchFailure if a response is not the origin's
     */
    void verify(OriginBody body, long first, int count) throws IOException {
        var expected = new BlockingHttpConnection.Answer(200, body.content());
        try (var connection = new BlockingHttpConnection(settings.port())) {
            for (long number = first; number < first + count; number++) {
                if (!connection.get(body.path(number)).equals(expected)) {
                    throw new BenchFailure(subject.name() + ": wrong response for " + body.path(number));
                }
            }
        }
    }

    /** Like {@link #verify} for the first path of {@link OriginBody#TEXT} with gzip. Returns the compressed size. */
    int verifyCompressed() throws IOException {
        URLConnection connection = url(OriginBody.TEXT.path(0)).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Accept-Encoding", "gzip");
        connection.setReadTimeout(5_000);
        try (InputStream response = connection.getInputStream()) {
            byte[] compressed = response.readAllBytes();
            try (var plain = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
                if (!new String(plain.readAllBytes(), ISO_8859_1).equals(OriginBody.TEXT.content())) {
                    throw new BenchFailure(subject.name() + ": wrong response for " + OriginBody.TEXT.path(0));
                }
            }
            return compressed.length;
        }
    }

    /**
     * Returns the proportional set size of the processes, plus the pages of the files that hold entries. Those are
     * memory files, and the files in {@link CacheSubject.Settings#entries}, even if they are deleted but still open.
     */
    long memoryBytes() throws IOException {
        var files = new HashMap<Object, Long>();
        addDirectory(settings.entries(), files);
        List<Long> pids = server.pids();
        for (long pid : pids) {
            for (Path descriptor : list(Path.of("/proc", Long.toString(pid), "fd"))) {
                try {
                    String target = Files.readSymbolicLink(descriptor).toString();
                    if (target.startsWith("/memfd:") || target.startsWith(settings.entries() + "/")) {
                        addFile(Files.readAttributes(descriptor, BasicFileAttributes.class), files);
                    }
                } catch (NoSuchFileException _) {
                    // It has been closed.
                }
            }
        }
        return KernelCounters.proportionalBytes(pids)
                + files.values().stream().mapToLong(Long::longValue).sum();
    }

    private static void addDirectory(Path directory, Map<Object, Long> files) throws IOException {
        for (Path path : list(directory)) {
            try {
                var attributes = Files.readAttributes(path, BasicFileAttributes.class);
                if (attributes.isDirectory()) {
                    addDirectory(path, files);
                } else {
                    addFile(attributes, files);
                }
            } catch (NoSuchFileException _) {
                // It has been evicted.
            }
        }
    }

    private static void addFile(BasicFileAttributes file, Map<Object, Long> files) {
        if (file.isRegularFile()) {
            files.put(file.fileKey(), Math.ceilDiv(file.size(), PAGE_BYTES) * PAGE_BYTES);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        ScratchDirectory.delete(settings.directory());
    }
}
