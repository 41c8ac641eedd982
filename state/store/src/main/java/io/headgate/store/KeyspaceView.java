package io.headgate.store;

import io.headgate.pages.PageAccess;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageReader;
import io.headgate.pages.PageSnapshot;
import io.headgate.pages.TreeScan;
import io.headgate.store.auth.AuthState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One immutable state of a store, with all of its uncompacted revisions. Its pages are not reused until it is closed.
 * Used by one thread at a time. Its reads block on the disk, except in the first attempt of {@link Keyspace#query}.
 */
public final class KeyspaceView implements AutoCloseable {
    final StoreSummary summary;
    final VersionReader versions;
    private final PageSnapshot pages;
    private final Supplier<ResponseSizeLimit> limits;

    /** Takes over one reference to the snapshot. */
    KeyspaceView(PageSnapshot pages, StoreSummary summary, PageAccess access, Supplier<ResponseSizeLimit> limits) {
        this.limits = limits;
        this.pages = pages;
        this.summary = summary;
        versions = new VersionReader(pages.reader(access));
    }

    /** Returns the newest revision. */
    public long revision() {
        return summary.revision;
    }

    /** Returns the users and roles of this state. */
    public AuthState auth() {
        return summary.auth;
    }

    /** Returns the trees, to write them to disk or to another member. They are valid until this view is closed. */
    public PageSnapshot pages() {
        return pages;
    }

    /** Returns a reader for the trees of the {@linkplain Keyspace#applyToExtension extension}. Not a stable API. */
    public PageReader extension() {
        return versions.pages();
    }

    /** Returns whether the extension has any data. Not a stable API. */
    public boolean hasExtension() {
        return IntStream.range(StoreTrees.FIRST_EXTENSION, PageFile.TREES)
                .anyMatch(tree -> extension().scan(tree, TreeScan.ALL).next() != null);
    }

    /**
     * Starts to serialize this state with the extension's trees of a snapshot. The writer outlives this view. Not a
     * stable API.
     *
     * @param extension closed by the writer; null to leave the extension out
     * @param extensionBytes the {@link Keyspace#extensionBytes} of the restored state
     */
    public StateWriter serializeWith(@Nullable PageSnapshot extension, long extensionBytes) {
        return new StateWriter(retained(), extension, extensionBytes);
    }

    private KeyspaceView retained() {
        if (!pages.tryRetain()) {
            throw new IllegalStateException("the view is closed");
        }
        return new KeyspaceView(pages, summary, PageAccess.BLOCKING, limits);
    }

    /** Returns the state that {@link Keyspace#open} needs in addition to the trees. */
    public byte[] encodeSummary() {
        return summary.encode();
    }

    /** Returns {@link Response.Ranged}, or {@link Response.Refused} for an unreadable revision or too much data. */
    public Response range(Operation.Range range) {
        return read(range).response();
    }

    /**
     * Executes a range, or a transaction of ranges, without the log.
     *
     * @throws IllegalArgumentException if the branch that is taken would write
     */
    public Reply read(Operation operation) {
        var path = new TxnPath(versions, _ -> false, summary.revision, summary.compactedRevision);
        Response response;
        try {
            Optional<Refusal> refusal = operation instanceof Operation.Range ? Optional.empty() : path.check(operation);
            response = refusal.isPresent() ? new Response.Refused(refusal.get()) : read(operation, path, limits.get());
        } catch (RefusedException tooLarge) {
            response = new Response.Refused(tooLarge.refusal());
        }
        return new Reply(summary.slot, summary.revision, response);
    }

    /**
     * Like {@link #read}, for a response of any size. Each {@link Response.Ranged} in the reply lacks its keys, which
     * a scan provides instead. Not a stable API.
     *
     * @param scans receives one scan for each range in the reply, in their order
     * @throws Unavailable if a page is damaged
     */
    public Reply scan(Operation operation, Consumer<RangeScan> scans) {
        var path = new TxnPath(versions, _ -> false, summary.revision, summary.compactedRevision);
        Response response = Keyspace.orUnavailable(() -> path.check(operation)
                .<Response>map(Response.Refused::new)
                .orElseGet(() -> scan(operation, path, scans)));
        return new Reply(summary.slot, summary.revision, response);
    }

    private Response scan(Operation operation, TxnPath path, Consumer<RangeScan> scans) {
        return switch (operation) {
            case Operation.Range range -> {
                var scan = new RangeScan(range, versions, range.revision() <= 0 ? summary.revision : range.revision());
                scans.accept(scan);
                yield scan.totals();
            }
            case Operation.Txn txn -> path.execute(txn, nested -> scan(nested, path, scans));
            case Operation.Put _, Operation.DeleteRange _ ->
                throw new IllegalArgumentException("operation: " + operation + " (expected: one that writes nothing)");
        };
    }

    private Response read(Operation operation, TxnPath path, ResponseSizeLimit size) {
        return switch (operation) {
            case Operation.Range range ->
                RangeReader.read(range, versions, summary.revision, summary.compactedRevision, size);
            case Operation.Txn txn -> path.execute(txn, nested -> read(nested, path, size));
            case Operation.Put _, Operation.DeleteRange _ ->
                throw new IllegalArgumentException("operation: " + operation + " (expected: one that writes nothing)");
        };
    }

    /**
     * Returns the first keys of a range, in order, without counting the others.
     *
     * @param at the revision to read at; 0 for the newest
     * @param limit the most keys to return; 0 for all
     * @throws RefusedException if the revision is compacted or in the future
     */
    public List<KeyValue> first(KeyRange range, long at, long limit) {
        List<KeyValue> found = new ArrayList<>();
        versions.visit(range, readable(at), collector(found, limit));
        return found;
    }

    /** Like {@link #first}, from the last key down. */
    public List<KeyValue> last(KeyRange range, long at, long limit) {
        List<KeyValue> found = new ArrayList<>();
        versions.visitDescending(range, readable(at), collector(found, limit));
        return found;
    }

    /** Implements {@link Store#readAt}. */
    void read(KeyRange range, long at, int limit, boolean isDescending, KeyValueBatch batch) {
        TreeScan scan = StoreTrees.scanOf(range);
        versions.read(isDescending ? scan.descending() : scan, readable(at), limit, batch);
    }

    /** Implements {@link Store#modRevisionAt}. */
    long modRevision(Bytes key, long at) {
        StoredVersion version = versions.find(key, readable(at));
        return version == null ? 0 : version.revision;
    }

    /** Implements {@link Store#isUnchanged}, up to this state's revision. Not a stable API. */
    public boolean isUnchanged(List<KeyRange> ranges, long since, long through) {
        if (through > summary.revision) {
            throw new RefusedException(new Refusal.FutureRevision(through, summary.revision));
        }
        for (KeyRange range : ranges) {
            if (!range.isEmpty()
                    && (since < summary.compactedRevision
                            || versions.changedAfter(range, since).next() != null)) {
                return false;
            }
        }
        return true;
    }

    private VersionReader.Visitor collector(List<KeyValue> found, long limit) {
        return (key, version) -> {
            found.add(versions.load(key, version));
            return limit == 0 || found.size() < limit;
        };
    }

    private long readable(long at) {
        long revision = at == 0 ? summary.revision : at;
        if (revision > summary.revision) {
            throw new RefusedException(new Refusal.FutureRevision(revision, summary.revision));
        }
        if (revision < summary.compactedRevision) {
            throw new RefusedException(new Refusal.Compacted(revision, summary.compactedRevision));
        }
        return revision;
    }

    /**
     * Returns a lease and the keys attached to it.
     *
     * @throws RefusedException if the keys are too large for the heap
     */
    public Optional<Lease> lease(long id) {
        return leaseWithoutKeys(id).map(lease -> {
            ResponseSizeLimit size = limits.get();
            List<Bytes> keys = new ArrayList<>();
            versions.visitAttached(id, key -> keys.add(size.add(key)));
            return new Lease(id, lease.ttlSeconds(), lease.fencingToken(), keys);
        });
    }

    /** Like {@link #lease}, with an empty list of keys. */
    public Optional<Lease> leaseWithoutKeys(long id) {
        return Optional.ofNullable(versions.pages().get(StoreTrees.LEASES, StoreTrees.numberKey(id)))
                .map(LeaseTable.Terms::of)
                .map(terms -> new Lease(id, terms.ttlSeconds(), terms.fencingToken(), List.of()));
    }

    /**
     * Predicts the heap that the response would take if a write were applied to this state. Stops counting above {@link
     * ResponseAllowance#maxBytes}. Not a stable API.
     */
    public long forecastResponse(Operation write) {
        return ResponseForecast.of(write, this, limits.get().countingAsWrite());
    }

    /**
     * Hashes all versions that can be read from the compacted revision through {@code revision}. Members whose hashes
     * differ for the same two revisions have different states. Reads the whole store.
     *
     * @param revision 0 or less for the newest
     * @return {@link Response.Hashed} or {@link Response.Refused}
     */
    public Response hash(long revision) {
        try {
            long last = readable(Math.max(0, revision));
            long compacted = summary.compactedRevision;
            return new Response.Hashed(StateHash.of(versions, compacted, last), last, compacted);
        } catch (RefusedException unreadable) {
            return new Response.Refused(unreadable.refusal());
        }
    }

    @Override
    public void close() {
        pages.close();
    }
}
