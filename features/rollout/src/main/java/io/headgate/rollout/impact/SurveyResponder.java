package io.headgate.rollout.impact;

import io.headgate.base.Json;
import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.UnparsableRecordException;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * Reads the survey requests in the store, and responds to each on another thread. It sends no request while there is
 * none, and never needs a leader. Confined to the thread that follows the store.
 */
public final class SurveyResponder implements SingletonController<Void> {
    /** Further requests get no response, which bounds a node's probes. */
    private static final int MAX_CONCURRENT = 4;

    private static final int MAX_READ = 16;

    private final NodeSurveyor surveyor;
    private final CandidateSlot slot;
    private final StoreAddress address;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT);
    private long seenNotices = -1;

    /** The requests that the last read found. */
    private Set<Bytes> seen = Set.of();

    public SurveyResponder(NodeSurveyor surveyor, CandidateSlot slot, StoreAddress address) {
        this.surveyor = surveyor;
        this.slot = slot;
        this.address = address;
    }

    @Override
    public String name() {
        return "impact";
    }

    @Override
    public List<Void> observe(ControllerContext context) {
        poll(context.store());
        return List.of();
    }

    @Override
    public void act(Void decision, LeaderLease lease) {}

    void poll(Store store) {
        long notices = slot.notices();
        if (notices == seenNotices) {
            return;
        }
        Set<Bytes> found = new HashSet<>();
        for (KeyValue stored : store.range(SurveyKeys.REQUESTS, MAX_READ)) {
            found.add(stored.key());
            // The findings of a request without a lease would stay for ever.
            if (!seen.contains(stored.key()) && stored.lease() != 0) {
                UnparsableRecordException.tryParse(stored, value -> Json.read(value.toArray(), SurveyRequest.class))
                        .filter(request -> request.concerns(surveyor.node()))
                        .ifPresent(request -> start(stored, request));
            }
        }
        seen = found;
        seenNotices = notices;
    }

    private void start(KeyValue stored, SurveyRequest request) {
        if (permits.tryAcquire()) {
            try {
                surveyor.executor().execute(() -> respond(stored, request));
            } catch (RejectedExecutionException _) {
                // The node is shutting down.
            }
        }
    }

    private void respond(KeyValue stored, SurveyRequest request) {
        try (Store store = address.connect(StoreAddress.DEFAULT_TIMEOUT)) {
            store.put(
                    SurveyKeys.findings(SurveyKeys.id(stored.key()), surveyor.node()),
                    Bytes.of(Json.line(surveyor.answer(request))),
                    stored.lease());
        } catch (IOException | Unavailable | AbortedException | RefusedException | RejectedExecutionException _) {
            // The command reports this node as silent, unless it has already ended and revoked its lease.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            permits.release();
        }
    }
}
