package io.headgate.autoscale.control;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The minimum size of a target for a {@link CapacityRequest}. It is computed once, before the load moves, and is part
 * of the stored {@link ScalingDecision}, so the next leader keeps it.
 *
 * @param request the request's id
 * @param size within the target's bounds; 0 if no load will arrive, or the request has ended
 * @param needed the size without the upper bound
 * @param load the expected load, in fully used units of size; 0 if it is unknown
 * @param untilMillis when the request expires
 * @param heldSize the size to return to if the request ends while the site is still held; null if it was not held.
 *     It outlasts the hold until the run has succeeded, because a rollback drains the site again.
 * @param superseded the floor of an earlier request, which applies again if this one ends first; null for none
 */
public record CapacityFloor(
        String request,
        int size,
        int needed,
        double load,
        long untilMillis,
        @Nullable Integer heldSize,
        @Nullable CapacityFloor superseded) {
    /**
     * Returns the floor of a target from now on; null for none.
     *
     * @param requests the stored requests, of which the newest one that concerns the target applies
     * @param pool the sizers of all targets of the same pool
     */
    static @Nullable CapacityFloor next(
            ScalingDecision decision,
            TargetSizer target,
            List<TargetSizer> pool,
            Collection<CapacityRequest> requests,
            long nowMillis) {
        CapacityFloor last = decision.floor();
        boolean isHeld = target.plan().held() != null;
        Integer heldSize = last == null ? null : last.heldSize;
        CapacityRequest request = requests.stream()
                .filter(each -> each.version() <= CapacityRequest.VERSION && !each.isOver(nowMillis))
                .filter(each -> ArrivingLoad.share(each, target.plan(), pool) > 0)
                .max(Comparator.comparingLong(CapacityRequest::sinceMillis))
                .orElse(null);
        if (request == null) {
            // A hold would keep the added replicas for as long as the site is drained.
            return last != null
                            && isHeld
                            && heldSize != null
                            && (Math.max(decision.size(), decision.inUse()) > heldSize || decision.isUnderWay())
                            && !target.plan().isWriter()
                    ? new CapacityFloor(last.request, 0, 0, 0, last.untilMillis, heldSize, /* superseded= */ null)
                    : null;
        }
        if (isHeld && heldSize == null) {
            heldSize = decision.size();
        } else if (!isHeld && request.outcome() == CapacityRequest.Outcome.DONE) {
            heldSize = null;
        }
        CapacityFloor known = last == null ? null : last.find(request.id());
        CapacityFloor next = known == null ? ArrivingLoad.floor(request, target, pool, nowMillis) : known;
        CapacityFloor earlier = stillRequested(known == null ? last : known.superseded, requests);
        return new CapacityFloor(
                next.request, next.size, next.needed, next.load, request.untilMillis(), heldSize, earlier);
    }

    /** Returns a request's floor, among this and the superseded ones; null if it has set no size. */
    @Nullable
    CapacityFloor find(String id) {
        if (size > 0 && request.equals(id)) {
            return this;
        }
        return superseded == null ? null : superseded.find(id);
    }

    /** Returns a chain of floors without those whose requests have been deleted. */
    private static @Nullable CapacityFloor stillRequested(
            @Nullable CapacityFloor floor, Collection<CapacityRequest> requests) {
        if (floor == null) {
            return null;
        }
        CapacityFloor rest = stillRequested(floor.superseded, requests);
        return floor.size > 0 && requests.stream().anyMatch(each -> each.id().equals(floor.request))
                ? new CapacityFloor(
                        floor.request,
                        floor.size,
                        floor.needed,
                        floor.load,
                        floor.untilMillis,
                        /* heldSize= */ null,
                        rest)
                : rest;
    }

    /** Returns the required size with this floor applied. A manual override is raised too, but stays in place. */
    RequiredSize apply(RequiredSize need) {
        boolean isOverride = need.limit() == RequiredSize.Limit.OVERRIDE;
        if (size == 0) {
            return heldSize != null && need.size() > heldSize && !isOverride
                    ? new RequiredSize(heldSize, request + " no longer needs the capacity", need.notice(), need.held())
                    : need;
        }
        if (need.size() >= size) {
            return need;
        }
        String why = "capacity for the load that " + request + " moves here";
        return isOverride
                ? new RequiredSize(size, why + "; afterwards " + need.why(), need.notice(), need.held(), need.limit())
                : new RequiredSize(
                        size, why, need.notice(), need.held(), needed > size ? RequiredSize.Limit.MAXIMUM : null);
    }
}
