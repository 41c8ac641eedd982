package io.headgate.proxy.files;

import io.headgate.proxy.files.FileLookupResult.Failed;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.SharedBody;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.SharedWork;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.message.LocalResponse;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Builds and sends the directory listings of all event loops. Thread-safe.
 *
 * <p>Every request gets a listing that was read after it arrived. The requests that wait for a directory share one
 * read, and the clients that are receiving the same text share one copy of it.
 */
final class DirectoryListings {
    static final WorkerLocal<DirectoryListings> LOCAL = new WorkerLocal<>(
            DirectoryListings.class,
            (_, shared) -> shared.get(DirectoryListings.class, "", () -> new DirectoryListings(shared)),
            _ -> {});

    private static final DiskThreads THREADS =
            new DiskThreads(FileLimits.LISTING_THREADS, FileLimits.LISTING_THREADS_PER_ROOT, FileLimits.QUEUE_PER_ROOT);
    private static final RequestQueue QUEUE =
            new RequestQueue("files:listings", FileLimits.QUEUE_PER_ROOT, FileLimits.QUEUED_BODY_BYTES);

    private static final LocalResponse TOO_LARGE = LocalResponse.error(500, "listing-too-large");
    private static final LocalResponse REMOVED = LocalResponse.error(404, FileLookupResult.Missing.NO_FILE.reason());

    private sealed interface Outcome {
        record Built(SharedBody body) implements Outcome {}

        record Rejected(LocalResponse response) implements Outcome {}
    }

    private final long maxBytes;
    private final NodeBudget building = new NodeBudget();
    private final SharedWork<DirectoryListing, Outcome> reads = new SharedWork<>(
            this::build,
            (listing, task) -> THREADS.offer(listing.root().directory(), task),
            QUEUE,
            FileLimits.DISK_TIMEOUT_NANOS,
            Failed.BUSY.response());

    /** The latest text of each large listing, for as long as a response refers to it. */
    private final Map<DirectoryListing, WeakReference<SharedBody>> latest = new ConcurrentHashMap<>();

    private DirectoryListings(SharedResources shared) {
        maxBytes = shared.scaled(FileLimits.LISTING_BYTES);
    }

    /** Suspends a GET or HEAD request until its listing is built. */
    FilterResult respond(FilterContext request, DirectoryListing listing, String requestPath) {
        return reads.await(request, listing, (resumed, outcome) -> switch (outcome) {
            case Outcome.Built(var body) -> {
                resumed.count(FileCounter.FOUND);
                ListingFormat format = listing.format();
                yield body.respond(
                        resumed, "content-type: " + format.contentType() + "\r\n", format.start(requestPath));
            }
            case Outcome.Rejected(var response) -> {
                if (response.status() >= 500) {
                    resumed.count(FileCounter.FAILED);
                }
                yield new FilterResult.Respond(response);
            }
        });
    }

    private Outcome build(DirectoryListing listing) {
        var share = new MemoryShare();
        try {
            SharedBody body = listing.build(share);
            return body != null
                    ? new Outcome.Built(deduplicated(listing, body))
                    : new Outcome.Rejected(share.exceedsLimit ? TOO_LARGE : SharedBody.NO_MEMORY);
        } catch (NoSuchFileException _) {
            return new Outcome.Rejected(REMOVED);
        } catch (AccessDeniedException _) {
            return new Outcome.Rejected(FileLookupResult.Forbidden.UNREADABLE.response());
        } catch (IOException _) {
            return new Outcome.Rejected(Failed.ERROR.response());
        } finally {
            building.release(share.taken);
        }
    }

    private SharedBody deduplicated(DirectoryListing listing, SharedBody body) {
        if (!body.isLarge()) {
            return body;
        }
        WeakReference<SharedBody> reference = latest.get(listing);
        SharedBody earlier = reference == null ? null : reference.get();
        if (earlier != null && earlier.hasSameBytes(body)) {
            return earlier;
        }
        latest.values().removeIf(other -> other.refersTo(null));
        latest.put(listing, new WeakReference<>(body));
        return body;
    }

    /** One build's part of {@link #building}. Confined to its thread. */
    private final class MemoryShare implements DirectoryListing.Allowance {
        private long taken;
        private boolean exceedsLimit;

        @Override
        public boolean growTo(long bytes) {
            exceedsLimit = bytes > maxBytes;
            if (bytes > taken && building.tryAcquire(bytes - taken, maxBytes)) {
                taken = bytes;
            }
            return bytes <= taken;
        }
    }
}
