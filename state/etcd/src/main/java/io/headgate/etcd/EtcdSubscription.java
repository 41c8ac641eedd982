package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.store.Bytes;
import io.headgate.store.Event;
import io.headgate.store.KeyValue;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pull-based subscription on an etcd watch: events that the subscriber has not taken stay on the server, held back by
 * gRPC flow control. A broken stream resumes after the last delivered event, and so does a watch that the server
 * cancels for its token.
 */
final class EtcdSubscription implements Subscription {
    private static final MethodDescriptor<EtcdProto.WatchRequest, EtcdProto.WatchResponse> WATCH =
            GrpcServiceBuilder.describe(
                    EtcdProto.getDescriptor().findServiceByName("Watch"),
                    "Watch",
                    EtcdProto.WatchRequest.getDefaultInstance(),
                    EtcdProto.WatchResponse.getDefaultInstance());

    /** How long a stream that broke is left alone, so that a member that is ill is not asked in a loop. */
    private static final long PAUSE_MILLIS = 100;

    /** What is done between a stream that broke and the next one. */
    interface Pause {
        void take() throws InterruptedException;
    }

    private final EtcdCalls calls;
    private final Metadata requireLeader = new Metadata();
    private final WatchRequest request;
    private final Consumer<AutoCloseable> onClose;
    private final Pause pause;

    /** The first revision that has not been given. Confined to the subscriber. */
    private long next;

    /** Once there is no more to give. Confined to the subscriber. */
    private Watch.Polled.@Nullable Compacted compacted;

    /** Guarded by this. */
    private @Nullable BlockingClientCall<EtcdProto.WatchRequest, EtcdProto.WatchResponse> stream;

    /** Guarded by this. */
    private boolean isClosed;

    EtcdSubscription(EtcdCalls calls, WatchRequest request, long from, Consumer<AutoCloseable> onClose) {
        this(calls, request, from, onClose, () -> TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS));
    }

    EtcdSubscription(EtcdCalls calls, WatchRequest request, long from, Consumer<AutoCloseable> onClose, Pause pause) {
        this.calls = calls;
        this.request = request;
        this.next = from;
        this.onClose = onClose;
        this.pause = pause;
        // A member that lost its leader ends the stream, and another one may know more.
        requireLeader.put(RequireLeaderInterceptor.HAS_LEADER, "true");
    }

    @Override
    public Watch.Polled next() throws InterruptedException {
        while (compacted == null) {
            var open = open();
            if (open == null) {
                return new Watch.Polled.Events(List.of(), 0, /* fragment= */ false, /* more= */ false);
            }
            try {
                List<Event> events = read(open);
                if (!events.isEmpty()) {
                    return new Watch.Polled.Events(events, next - 1, /* fragment= */ false, /* more= */ false);
                }
            } catch (StatusException broken) {
                abandon(broken);
            }
        }
        return compacted;
    }

    /** The stream, begun if there is none; null if this was closed. */
    private synchronized @Nullable BlockingClientCall<EtcdProto.WatchRequest, EtcdProto.WatchResponse> open() {
        if (isClosed) {
            return null;
        }
        if (stream == null) {
            Channel channel = ClientInterceptors.intercept(
                    calls.channel(), MetadataUtils.newAttachHeadersInterceptor(requireLeader));
            stream = ClientCalls.blockingBidiStreamingCall(channel, WATCH, CallOptions.DEFAULT.withWaitForReady());
            isAsked = false;
        }
        return stream;
    }

    /** Whether the stream has been told what to watch. Confined to the subscriber. */
    private boolean isAsked;

    private List<Event> read(BlockingClientCall<EtcdProto.WatchRequest, EtcdProto.WatchResponse> open)
            throws InterruptedException, StatusException {
        EtcdProto.WatchResponse response;
        // Another thread reads the rest of a cancelled stream.
        synchronized (open) {
            if (!isAsked) {
                open.write(create());
                isAsked = true;
            }
            response = open.read();
        }
        if (response == null) {
            throw new StatusException(io.grpc.Status.UNAVAILABLE.withDescription("the member ended the stream"));
        }
        if (response.getCompactRevision() != 0) {
            compacted = new Watch.Polled.Compacted(response.getCompactRevision());
            close();
            return List.of();
        }
        if (response.getCanceled()) {
            throw new StatusException(io.grpc.Status.UNAVAILABLE.withDescription(response.getCancelReason()));
        }
        return events(response);
    }

    private EtcdProto.WatchRequest create() {
        var from = request.range().from();
        var create = WatchCreateRequest.newBuilder()
                .setKey(from.isEmpty() ? KvRequests.LEAST_KEY : KvResponses.bytes(from))
                .setRangeEnd(EtcdReads.rangeEnd(request.range()))
                .setStartRevision(next)
                .setPrevKv(request.previous());
        if (!request.puts()) {
            create.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (!request.deletes()) {
            create.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        return EtcdProto.WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    private List<Event> events(EtcdProto.WatchResponse response) {
        List<Event> events = new ArrayList<>(response.getEventsCount());
        for (KvProto.Event event : response.getEventsList()) {
            next = Math.max(next, event.getKv().getModRevision() + 1);
            Bytes key = KvRequests.bytes(event.getKv().getKey());
            if (!ReservedKeys.KEYS.contains(key)) {
                events.add(event(event));
            }
        }
        return events;
    }

    private static Event event(KvProto.Event event) {
        KeyValue current = EtcdReads.keyValue(event.getKv());
        KeyValue previous = event.hasPrevKv() ? EtcdReads.keyValue(event.getPrevKv()) : null;
        return event.getType() == KvProto.Event.EventType.DELETE
                ? new Event.Delete(current, previous)
                : new Event.Put(current, previous);
    }

    private void abandon(StatusException broken) throws InterruptedException {
        synchronized (this) {
            if (stream != null) {
                // The server keeps the stream of a canceled watch open.
                BlockingCalls.cancel(stream, "abandoned", /* cause= */ null);
            }
            stream = null;
            if (isClosed) {
                return;
            }
        }
        if (AuthRejection.of(broken.getStatus().getDescription()) != null) {
            requireReadAccess();
        } else {
            RuntimeException failure = EtcdFailure.of(broken, create(), /* hasLeft= */ true, calls.newest());
            if (!(failure instanceof Unavailable)) {
                throw failure;
            }
        }
        pause.take();
    }

    /**
     * Reads the watched range, which renews a stale token. The cancel reason cannot decide that: etcd 3.4 reports a
     * stale token as "permission denied".
     *
     * @throws Unavailable if the login fails or the user may not read the range
     */
    private void requireReadAccess() {
        WatchCreateRequest watch = create().getCreateRequest();
        try {
            calls.range(RangeRequest.newBuilder()
                    .setKey(watch.getKey())
                    .setRangeEnd(watch.getRangeEnd())
                    .setKeysOnly(true)
                    .setLimit(1)
                    .build());
        } catch (Unavailable failed) {
            if (failed.reason() == Unavailable.Reason.DENIED) {
                throw failed;
            }
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (stream != null) {
                BlockingCalls.cancel(stream, "closed", /* cause= */ null);
            }
        }
        onClose.accept(this);
    }
}
