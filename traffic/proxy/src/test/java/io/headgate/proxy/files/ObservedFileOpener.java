package io.headgate.proxy.files;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A file system that counts its use, and that a test can make hang, fail or lose its page cache. Thread-safe. */
final class ObservedFileOpener implements FileOpener {
    final AtomicInteger opens = new AtomicInteger();
    final AtomicInteger listings = new AtomicInteger();
    final AtomicInteger misses = new AtomicInteger();
    final AtomicInteger openFiles = new AtomicInteger();
    final AtomicInteger hanging = new AtomicInteger();
    /** The blocking calls that were made on an event loop. */
    final List<String> callsOnLoops = new CopyOnWriteArrayList<>();

    volatile boolean isCold;

    private final FileOpener real;
    private final CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    private volatile String hangingCall = "";

    ObservedFileOpener(FileOpener real) {
        this.real = real;
    }

    /** Makes {@code open}, {@code read}, {@code list} or the end of a {@code miss} block until {@link #recover}. */
    void hang(String call) {
        hangingCall = call;
    }

    void recover() {
        recovered.complete(true);
    }

    private void mayBlock(String call) {
        if (FastThreadLocalThread.currentThreadHasFastThreadLocal()) {
            callsOnLoops.add(call);
        }
        if (call.equals(hangingCall)) {
            hanging.incrementAndGet();
            recovered.join();
        }
    }

    /** Fails for the names {@code unreadable} and {@code broken}: permissions would not stop a test that is root. */
    @Override
    public @Nullable Target find(String path) throws IOException {
        mayBlock("find");
        if (path.endsWith("/unreadable")) {
            throw new AccessDeniedException(path);
        }
        if (path.endsWith("/broken")) {
            throw new IOException("Input/output error");
        }
        Target target = real.find(path);
        if (target == null) {
            misses.incrementAndGet();
            mayBlock("miss");
            return null;
        }
        return new ObservedTarget(target);
    }

    @Override
    public boolean isKnownToBeMissing(String path) {
        return !isCold && real.isKnownToBeMissing(path);
    }

    private final class ObservedTarget implements Target {
        private final Target target;

        ObservedTarget(Target target) {
            this.target = target;
            openFiles.incrementAndGet();
        }

        @Override
        public String realPath() throws IOException {
            return target.realPath();
        }

        @Override
        public Kind kind() throws IOException {
            return target.kind();
        }

        @Override
        public FileVersion version() throws IOException {
            return target.version();
        }

        @Override
        public DirectoryStream<Path> entries() throws IOException {
            mayBlock("list");
            listings.incrementAndGet();
            return target.entries();
        }

        @Override
        public OpenFile open() throws IOException {
            mayBlock("open");
            opens.incrementAndGet();
            return new ObservedFile(target.open());
        }

        @Override
        public void close() {
            target.close();
            openFiles.decrementAndGet();
        }
    }

    private final class ObservedFile implements OpenFile {
        private final OpenFile file;

        ObservedFile(OpenFile file) {
            this.file = file;
            openFiles.incrementAndGet();
        }

        @Override
        public FileVersion version() {
            return file.version();
        }

        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            mayBlock("read");
            return file.read(into, position);
        }

        @Override
        public boolean isRewritten() {
            mayBlock("stat");
            return file.isRewritten();
        }

        @Override
        public @Nullable PageCache pageCache() {
            PageCache pageCache = file.pageCache();
            return pageCache == null ? null : new ObservedPageCache(pageCache);
        }

        @Override
        public void close() {
            mayBlock("close");
            file.close();
            openFiles.decrementAndGet();
        }
    }

    private final class ObservedPageCache implements OpenFile.PageCache {
        private final OpenFile.PageCache pageCache;

        ObservedPageCache(OpenFile.PageCache pageCache) {
            this.pageCache = pageCache;
        }

        @Override
        public int readCached(ByteBuffer into, long position) {
            return isCold ? 0 : pageCache.readCached(into, position);
        }

        @Override
        public boolean isKnownToHaveChanged() {
            return pageCache.isKnownToHaveChanged();
        }

        @Override
        public boolean isKnownToBeRewritten(boolean ifUndecided) {
            return pageCache.isKnownToBeRewritten(ifUndecided);
        }

        @Override
        public FileChannel readAhead(long position, long count) throws IOException {
            mayBlock("read");
            return pageCache.readAhead(position, count);
        }
    }
}
