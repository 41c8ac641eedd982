package io.headgate.etcd;

import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.headgate.etcd.EtcdProto.WatchCancelRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.EtcdProto.WatchProgressRequest;
import io.headgate.etcd.EtcdProto.WatchRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A watch stream and the responses received on it. Guarded by its own monitor. */
final class RecordedStream implements AutoCloseable {
    private final List<WatchResponse> answers = new ArrayList<>();
    private final Set<Long> startRevisions = new HashSet<>();
    private final ClientCall<WatchRequest, WatchResponse> call;
    private final StreamObserver<WatchRequest> requests;
    private boolean isCompleted;
    private @Nullable Throwable failure;

    RecordedStream(EtcdClient client) {
        call = client.channel().newCall(EtcdClient.WATCH.descriptor(), EtcdClient.WATCH.options());
        requests = ClientCalls.asyncBidiStreamingCall(call, new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse answer) {
                add(answer);
            }

            @Override
            public void onError(Throwable failed) {
                fail(failed);
            }

            @Override
            public void onCompleted() {
                complete();
            }
        });
    }

    private synchronized void add(WatchResponse answer) {
        answers.add(answer);
        notifyAll();
    }

    private synchronized void fail(Throwable failed) {
        failure = failed;
        notifyAll();
    }

    private synchronized void complete() {
        isCompleted = true;
        notifyAll();
    }

    synchronized boolean isCompleted() {
        return isCompleted;
    }

    void halfClose() {
        requests.onCompleted();
    }

    void requestProgress() {
        send(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
    }

    synchronized void create(WatchCreateRequest request) {
        startRevisions.add(request.getStartRevision());
        requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    void cancel(long id) {
        requests.onNext(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
    }

    void send(WatchRequest request) {
        requests.onNext(request);
    }

    synchronized List<WatchResponse> answers() {
        return List.copyOf(answers);
    }

    /**
     * Waits until Headgate has sent all pending events. A progress request polls every watch before the next request is
     * read, but may get no response, so an invalid watch follows it as a marker.
     */
    void settle() throws InterruptedException, TimeoutException {
        long before = markers();
        requestProgress();
        create(WatchCreateRequest.newBuilder().setStartRevision(-1).build());
        await(_ -> markers() > before);
    }

    private synchronized long markers() {
        return answers.stream().filter(RecordedStream::isMarker).count();
    }

    private static boolean isMarker(WatchResponse answer) {
        return answer.getCancelReason().equals(EtcdError.COMPACTED.text());
    }

    static boolean isProgress(WatchResponse answer) {
        return answer.getWatchId() == -1 && !answer.getCreated();
    }

    /** How many answers said that a watch was made, or was not. */
    synchronized long created() {
        return answers.stream().filter(WatchResponse::getCreated).count() - markers();
    }

    /** Waits until the answers are such. */
    synchronized void await(Predicate<List<WatchResponse>> enough) throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Programs.PATIENCE_SECONDS);
        while (!enough.test(answers)) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0 || failure != null) {
                throw (TimeoutException) new TimeoutException("only these came: " + answers).initCause(failure);
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
    }

    /**
     * By watch, what it was told: that it was made, each event, that it was ended. How events are divided among answers
     * depends on how fast a server was, so that is left out.
     */
    synchronized Map<Long, List<String>> told() {
        var told = new TreeMap<Long, List<String>>();
        for (WatchResponse answer : answers) {
            if (isProgress(answer) || isMarker(answer)) {
                continue;
            }
            List<String> watch = told.computeIfAbsent(answer.getWatchId(), _ -> new ArrayList<>());
            List<KvProto.Event> events = answer.getEventsList();
            for (int i = 0; i < events.size(); i++) {
                if (!mayBeCompacted(events.get(i).getKv(), events.subList(i + 1, events.size()))) {
                    watch.add(events.get(i).toString());
                }
            }
            if (answer.getEventsCount() == 0) {
                watch.add(answer.toBuilder()
                        .setHeader(NormalizedResponses.plain(answer.getHeader()))
                        .build()
                        .toString());
            }
        }
        return told;
    }

    /**
     * Of a key that changes twice in the compaction revision, etcd keeps only the last event and the store keeps both.
     * Only a watch that starts at that revision can tell.
     */
    private boolean mayBeCompacted(KvProto.KeyValue change, List<KvProto.Event> later) {
        return startRevisions.contains(change.getModRevision())
                && later.stream()
                        .map(KvProto.Event::getKv)
                        .anyMatch(kv -> kv.getModRevision() == change.getModRevision()
                                && kv.getKey().equals(change.getKey()));
    }

    @Override
    public void close() {
        call.cancel("closed by the test", null);
    }
}
