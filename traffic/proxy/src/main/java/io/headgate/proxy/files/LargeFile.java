package io.headgate.proxy.files;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.files.FileLookupResult.Failed;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.message.ByteRange;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A file that stays open for as long as the cache, a transfer or a disk thread refers to it. Confined to one event
 * loop, except that any thread may release it.
 */
final class LargeFile implements StaticFile {
    private static final int MAX_OPEN = FileDescriptorGuard.allowed() / FileLimits.DESCRIPTOR_LIMIT_DIVISOR;

    /** A permit for each file that the process may still open. */
    private static final Semaphore PERMITS = new Semaphore(MAX_OPEN);

    private final FileHeaders headers;
    private final OpenFile file;
    private final FileRoot root;
    private final AtomicInteger references = new AtomicInteger(1);
    private @Nullable ReadAhead latestReadAhead;

    /** A range that a disk thread had brought into the page cache at {@code doneNanos}. */
    record ReadAhead(FileChannel channel, ByteRange range, long doneNanos) {
        /** Returns whether the byte at {@code position} was read so recently that it is still in memory. */
        boolean covers(long position) {
            return position >= range.from()
                    && position < range.to()
                    && System.nanoTime() - doneNanos < FileLimits.CACHE_NANOS;
        }
    }

    private LargeFile(FileHeaders headers, OpenFile file, FileRoot root) {
        this.headers = headers;
        this.file = file;
        this.root = root;
    }

    /** Takes ownership of {@code file}, and closes it at once if too many are open. */
    static FileLookupResult adopt(FileHeaders headers, OpenFile file, FileRoot root) {
        if (!PERMITS.tryAcquire()) {
            file.close();
            return Failed.TOO_MANY_OPEN;
        }
        return new LargeFile(headers, file, root);
    }

    @Override
    public FileHeaders headers() {
        return headers;
    }

    OpenFile file() {
        return file;
    }

    FileRoot root() {
        return root;
    }

    /** Returns the latest read-ahead of any transfer, which spares the requests for a busy file their own. */
    @Nullable
    ReadAhead latestReadAhead() {
        return latestReadAhead;
    }

    void latestReadAhead(ReadAhead readAhead) {
        latestReadAhead = readAhead;
    }

    /** False also while descriptors are scarce, which are then left to transfers. */
    @Override
    public boolean isReusable() {
        OpenFile.PageCache pageCache = file.pageCache();
        return pageCache != null && PERMITS.availablePermits() > MAX_OPEN / 2 && !pageCache.isKnownToHaveChanged();
    }

    @Override
    public void retain() {
        references.incrementAndGet();
    }

    @Override
    public void release() {
        if (references.decrementAndGet() == 0) {
            root.closeLater(() -> {
                file.close();
                PERMITS.release();
            });
        }
    }

    @Override
    public ResponseSource whole(FilterContext request) {
        var all = new BodyPart("", new ByteRange(0, headers.size()));
        return parts(request, headers.whole(RequestMethod.GET), List.of(all));
    }

    @Override
    public ResponseSource parts(FilterContext request, ResponseHead head, List<BodyPart> parts) {
        return new FileTransfer(
                this, head, parts, request.local(FileCache.LOCAL).loop(), request.counters());
    }
}
