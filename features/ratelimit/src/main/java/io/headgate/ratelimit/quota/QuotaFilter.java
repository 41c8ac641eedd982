package io.headgate.ratelimit.quota;

import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.ratelimit.LimitKey;
import io.headgate.ratelimit.LimitRequest;
import io.headgate.ratelimit.RouteCharges;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsageLedger;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts a route's requests against its quotas, and rejects those that exceed one.
 *
 * <p>Reserved units can make another request get 429. So all quotas are checked before any is reserved, and a request
 * that waits in a queue that may still reject it reserves when it leaves the queue. See {@link QuotaReservation}.
 */
final class QuotaFilter implements HttpFilter {
    private final List<RunningQuota> quotas;
    private final RouteCharges counted;
    private final byte[] route;
    private final int cost;
    private final InstantSource clock;

    QuotaFilter(List<RunningQuota> quotas, RouteCharges counted, byte[] route, int cost, InstantSource clock) {
        this.quotas = quotas;
        this.counted = counted;
        this.route = route;
        this.cost = cost;
        this.clock = clock;
    }

    @Override
    public FilterResult onRequest(FilterContext context) {
        long epochMillis = clock.millis();
        var request = new LimitRequest();
        request.set(context, route);
        List<QuotaCharge> charges = new ArrayList<>(quotas.size());
        Set<String> exempt = counted.exempt(context);
        for (RunningQuota quota : quotas) {
            if (!exempt.contains(quota.compiled().config().name())
                    && !addCharges(quota, request, epochMillis, charges)) {
                return LimitKey.TOO_MANY;
            }
        }
        FilterResult.Hold hold = context.hold();
        boolean isDeferred = hold != null && hold.rejection() != null && context.poolName() != null;
        var reservation = new QuotaReservation(cost);
        QuotaCharge exceeded = firstRejected(charges);
        if (exceeded == null && !isDeferred) {
            exceeded = tryReserve(charges, reservation);
        }
        if (exceeded != null) {
            return new FilterResult.Respond(
                    exceeded.reject(request, RequestHeaderLookup.isGrpc(context.head()), epochMillis));
        }
        ExchangeListener listener = reservation;
        if (isDeferred) {
            listener = ExchangeListener.both(new ReserveOnDequeue(charges, reservation), listener);
            listener = ExchangeListener.both(listener, counted.recordOnDequeue(context));
        } else {
            counted.record(context);
        }
        for (QuotaCharge charge : charges) {
            ExchangeListener headers = charge.headers(!isDeferred, epochMillis);
            listener = headers == null ? listener : ExchangeListener.both(headers, listener);
        }
        return new FilterResult.Continue(listener);
    }

    /** Returns false if the request has too many keys. */
    private boolean addCharges(RunningQuota quota, LimitRequest request, long epochMillis, List<QuotaCharge> charges) {
        CompiledQuota compiled = quota.compiled();
        UsageLedger ledger = compiled.series().ledger(epochMillis);
        List<UsageKey> keys = compiled.keys(request, ledger.secret());
        if (keys == null) {
            quota.refused().increment();
            return compiled.config().isShadow();
        }
        for (int i = 0; i < keys.size(); i++) {
            long allowed = compiled.allowed(keys.get(i), request, ledger.secret());
            charges.add(new QuotaCharge(quota, compiled, ledger, keys.get(i), allowed, cost, /* isFirst= */ i == 0));
        }
        return true;
    }

    private static @Nullable QuotaCharge firstRejected(List<QuotaCharge> charges) {
        for (QuotaCharge charge : charges) {
            if (charge.isRejected()) {
                return charge;
            }
        }
        return null;
    }

    /** Reserves all charges, or none and returns the one that has lost a race. Only the first can still lose one. */
    private static @Nullable QuotaCharge tryReserve(List<QuotaCharge> charges, QuotaReservation reservation) {
        if (!charges.isEmpty() && !charges.getFirst().tryReserve(reservation)) {
            return charges.getFirst();
        }
        for (int i = 1; i < charges.size(); i++) {
            charges.get(i).reserve(reservation);
        }
        return null;
    }

    private record ReserveOnDequeue(List<QuotaCharge> charges, QuotaReservation reservation)
            implements ExchangeListener {
        @Override
        public void onDequeued() {
            charges.forEach(charge -> charge.reserve(reservation));
            charges.clear();
        }
    }
}
