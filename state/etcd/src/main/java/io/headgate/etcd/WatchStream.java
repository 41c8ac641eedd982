package io.headgate.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest.FilterType;
import io.headgate.etcd.EtcdProto.WatchRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.store.AccessCheck;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.Unavailable;
import io.headgate.store.auth.AccessRights;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serves one client's gRPC stream of watches. Confined to one event loop, except for {@link #signal}.
 *
 * <p><b>A client that does not read</b> costs nothing but its watches' places in the history: events are pulled from
 * the store, one answer at a time, only while gRPC says that the client takes more, and so are the client's own
 * requests. What is buffered for it is gRPC's 32 KiB and one answer, of about {@code maxResponseBytes} at most. When
 * it reads again it gets what it missed, or is told that it was compacted.
 *
 * <p><b>Turns.</b> Watches that have something stand in a queue; each gives one answer and goes to its end.
 *
 * <p><b>Progress.</b> A response to a progress request promises that every event up to its revision was sent before it,
 * on all watches of the stream, and no later one: clients resume from that revision. So the revision is taken first,
 * then every watch is polled up to it, and then the response is sent. A watch that is behind delays the response,
 * whether or not it has events (etcd-io/etcd issue 17507).
 */
final class WatchStream extends ServerCall.Listener<WatchRequest> {
    /** The id in answers that are about no watch, or about all. */
    private static final long NO_WATCH = -1;

    private final Keyspace keyspace;
    private final EtcdResponseHeaders headers;
    private final WatchEventEncoder encoder;
    private final ServerCall<WatchRequest, WatchResponse> call;
    private final EtcdCaller caller;
    private final EventExecutor loop;
    private final Duration progressInterval;
    private final int maxResponseBytes;

    /** In the order they were made. */
    private final Map<Long, ClientWatch> watches = new LinkedHashMap<>();

    /** Watches that may have events, each once. */
    private final Queue<ClientWatch> due = new ArrayDeque<>();

    /** Watches that have reached {@link #progressRevision} and continue after the progress response. */
    private final List<ClientWatch> paused = new ArrayList<>();

    /** Watches that the applying thread has found events for. It adds, the loop takes. */
    private final Queue<ClientWatch> signalled = new ConcurrentLinkedQueue<>();

    /** Whether the loop has been asked to look at {@link #signalled} and has not begun to. */
    private final AtomicBoolean pumpAsked = new AtomicBoolean();

    /** Watches that wait for the disk. A progress response waits for them. */
    private final Set<ClientWatch> loading = new HashSet<>();

    private long nextId;
    private boolean asked;
    private boolean halfClosed;
    private boolean closed;

    /** The revision to tell when nothing is due any more; 0 if nobody asked. */
    private long progressRevision;

    private @Nullable ScheduledFuture<?> progressTimer;

    WatchStream(
            Keyspace keyspace,
            EtcdResponseHeaders headers,
            WatchEventEncoder encoder,
            ServerCall<WatchRequest, WatchResponse> call,
            EventExecutor loop,
            EtcdServerSettings settings) {
        this.keyspace = keyspace;
        this.headers = headers;
        this.encoder = encoder;
        this.call = call;
        this.caller = EtcdCaller.of(call);
        this.loop = loop;
        this.progressInterval = settings.progressInterval();
        this.maxResponseBytes = settings.limits().watchResponseBytes();
        call.sendHeaders(new Metadata());
        pump();
    }

    @Override
    public void onMessage(WatchRequest request) {
        asked = false;
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> progress();
            case REQUESTUNION_NOT_SET -> {}
        }
        pump();
    }

    private void create(WatchCreateRequest request) {
        long revision = keyspace.revision();
        var created = WatchResponse.newBuilder().setHeader(headers.at(revision)).setCreated(true);
        KeyRange range = range(request);
        String refusal = refusal(request, range);
        if (refusal != null) {
            call.sendMessage(created.setWatchId(NO_WATCH)
                    .setCanceled(true)
                    .setCancelReason(refusal)
                    .build());
            return;
        }
        long id = request.getWatchId() != 0 ? request.getWatchId() : freeId();
        call.sendMessage(created.setWatchId(id).build());
        long from = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
        var followed = new io.headgate.store.WatchRequest(
                range,
                from,
                request.getPrevKv(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE));
        var watch = new ClientWatch(
                id,
                keyspace,
                followed,
                request.getStartRevision(),
                request.getFragment(),
                request.getProgressNotify(),
                encoder,
                this::signal);
        watches.put(id, watch);
        makeDue(watch);
        if (request.getProgressNotify() && progressTimer == null) {
            long nanos = progressInterval.toNanos();
            progressTimer = loop.scheduleAtFixedRate(this::notifyProgress, nanos, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Why the watch is not made, in etcd's words; null if it is. */
    private @Nullable String refusal(WatchCreateRequest request, KeyRange range) {
        if (request.getStartRevision() < 0) {
            return EtcdError.COMPACTED.text();
        }
        String denial = denial(range);
        if (denial != null) {
            return denial;
        }
        if (range.isEmpty()) {
            return "mvcc: watcher range is empty";
        }
        if (watches.containsKey(request.getWatchId()) && request.getWatchId() != 0) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        if (watches.size() >= EtcdLimits.WATCHES_PER_STREAM) {
            return "headgate: " + watches.size() + " watches on this stream (expected: at most "
                    + EtcdLimits.WATCHES_PER_STREAM + ")";
        }
        return null;
    }

    /** Returns why the caller may not watch a range, as etcd's Go client compares it; null if it may. */
    private @Nullable String denial(KeyRange range) {
        AccessRights rights = caller.rights(keyspace.auth());
        if (AccessCheck.mayRead(rights, range)) {
            return null;
        }
        EtcdError error = EtcdError.of(rights.denial());
        String code = switch (error) {
            case USER_EMPTY -> "InvalidArgument";
            case INVALID_AUTH_TOKEN -> "Unauthenticated";
            default -> "PermissionDenied";
        };
        return "rpc error: code = " + code + " desc = " + error.text();
    }

    /** No key is the least there is, which is a zero byte. */
    private static KeyRange range(WatchCreateRequest request) {
        return KvRequests.keys(
                request.getKey().isEmpty() ? KvRequests.LEAST_KEY : request.getKey(), request.getRangeEnd());
    }

    private long freeId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancel(long id) {
        ClientWatch watch = watches.remove(id);
        if (watch != null) {
            watch.close();
            call.sendMessage(WatchResponse.newBuilder()
                    .setHeader(headers.now())
                    .setWatchId(id)
                    .setCanceled(true)
                    .build());
        }
    }

    private void progress() {
        long revision = keyspace.revision();
        // As in etcd, the request is dropped if a watch starts in the future.
        if (watches.values().stream().noneMatch(watch -> watch.startsAfter(revision))) {
            progressRevision = revision;
            watches.values().forEach(this::makeDue);
        }
    }

    /** Called by the applying thread when a watch that had nothing has something. */
    private void signal(ClientWatch watch) {
        signalled.add(watch);
        if (pumpAsked.compareAndSet(false, true)) {
            loop.execute(this::pump);
        }
    }

    /** Sends what is there as long as the client takes it, then asks for its next request. */
    private void pump() {
        pumpAsked.set(false);
        for (ClientWatch watch = signalled.poll(); watch != null; watch = signalled.poll()) {
            makeDue(watch);
        }
        while (!closed && call.isReady()) {
            ClientWatch watch = due.poll();
            if (watch != null) {
                watch.due = false;
                answer(watch);
            } else if (progressRevision != 0 && loading.isEmpty()) {
                call.sendMessage(progressOf(NO_WATCH, progressRevision));
                progressRevision = 0;
                paused.forEach(this::makeDue);
                paused.clear();
            } else {
                awaitRequest();
                return;
            }
        }
    }

    /** As in etcd, watches outlive the client's half-close. The stream ends once it can send nothing more. */
    private void awaitRequest() {
        if (halfClosed && watches.values().stream().allMatch(ClientWatch::closed)) {
            call.close(Status.OK, new Metadata());
            end();
        } else if (!asked) {
            asked = true;
            call.request(1);
        }
    }

    private void answer(ClientWatch watch) {
        loading.remove(watch);
        if (watch.closed()) {
            return;
        }
        try {
            send(watch, watch.next(progressRevision == 0 ? Long.MAX_VALUE : progressRevision, maxResponseBytes));
        } catch (Unavailable unreadable) {
            // The client resumes its watches, perhaps on another member.
            call.close(UnaryHandler.statusOf(unreadable), new Metadata());
            end();
        }
    }

    /** The permission is checked after the poll, so against a state that is at least as new as the events. */
    private void send(ClientWatch watch, ClientWatch.Next next) {
        String denial = denial(watch.range());
        if (denial != null) {
            watches.remove(watch.id());
            watch.close();
            call.sendMessage(WatchResponse.newBuilder()
                    .setHeader(headers.now())
                    .setWatchId(watch.id())
                    .setCanceled(true)
                    .setCancelReason(denial)
                    .build());
            return;
        }
        switch (next) {
            case ClientWatch.Next.Loading() -> loading.add(watch);
            case ClientWatch.Next.Events(var events, var revision, var fragment, var more) -> {
                boolean tellProgress = watch.takeProgressDue();
                if (events.isEmpty()) {
                    if (tellProgress && !watch.startsAfter(revision)) {
                        call.sendMessage(progressOf(watch.id(), revision));
                    }
                } else {
                    call.sendMessage(WatchResponse.newBuilder()
                            .setHeader(headers.at(revision))
                            .setWatchId(watch.id())
                            .setFragment(fragment)
                            .addAllEvents(events)
                            .build());
                }
                if (more && progressRevision != 0 && watch.hasReached(progressRevision)) {
                    paused.add(watch);
                } else if (more) {
                    makeDue(watch);
                }
            }
            case ClientWatch.Next.Compacted(var revision) -> {
                // Its id is not free before the client has cancelled it: so it is in etcd, and clients that choose ids
                // know.
                watch.close();
                call.sendMessage(WatchResponse.newBuilder()
                        .setHeader(headers.at(0))
                        .setWatchId(watch.id())
                        .setCanceled(true)
                        .setCompactRevision(revision)
                        .build());
            }
        }
    }

    private void makeDue(ClientWatch watch) {
        if (!watch.due) {
            watch.due = true;
            due.add(watch);
        }
    }

    /** Tells watches that asked for it, and had nothing to tell since the last time, how far they are. */
    private void notifyProgress() {
        for (ClientWatch watch : watches.values()) {
            if (watch.tick()) {
                makeDue(watch);
            }
        }
        pump();
    }

    private WatchResponse progressOf(long id, long revision) {
        return WatchResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setWatchId(id)
                .build();
    }

    @Override
    public void onReady() {
        pump();
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        pump();
    }

    @Override
    public void onCancel() {
        end();
    }

    private void end() {
        closed = true;
        watches.values().forEach(ClientWatch::close);
        watches.clear();
        due.clear();
        paused.clear();
        loading.clear();
        if (progressTimer != null) {
            progressTimer.cancel(false);
        }
    }
}
