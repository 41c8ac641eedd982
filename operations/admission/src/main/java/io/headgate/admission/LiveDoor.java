package io.headgate.admission;

import io.headgate.admission.Desk.Applied;
import io.headgate.limit.Precedence;
import io.headgate.proxy.Admission;
import io.headgate.proxy.Admission.Ending;
import io.headgate.proxy.Admission.Verdict;
import io.headgate.proxy.Fields;
import io.headgate.proxy.LocalResponse;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The limits on live requests of one route and pool. A request enters all of them or none. Any event loop; a request
 * costs no allocation unless it has to wait.
 */
final class LiveDoor {
    private final RunningConcurrency[] limits;
    /** By rank. */
    private final Live[] endings;

    private final Verdict.Pass[] passes;

    LiveDoor(RunningConcurrency[] limits) {
        this.limits = limits;
        endings = IntStream.range(0, Precedence.RANKS).mapToObj(Live::new).toArray(Live[]::new);
        passes = IntStream.range(0, Precedence.RANKS)
                .mapToObj(rank -> new Verdict.Pass(endings[rank]))
                .toArray(Verdict.Pass[]::new);
    }

    /** Decides about the desk's request, together with {@code rates}. If these refuse it, it has not entered. */
    Verdict decide(Desk desk, Applied[] rates, int rank, long nowNanos) {
        Asked request = desk.request();
        RunningConcurrency full = enter(rank, /* isWaiting= */ false, nowNanos);
        if (full != null && full.config().maxWait().isZero()) {
            full.countRefused(rank);
            return new Verdict.Refuse(refusal(full, request, nowNanos));
        }
        Verdict verdict = rates.length == 0
                ? Verdict.Pass.UNWATCHED
                : desk.decide(rates, rank, /* isHeld= */ full != null, nowNanos);
        if (verdict instanceof Verdict.Refuse) {
            if (full == null) {
                leave(limits.length, rank);
            }
            return verdict;
        }
        if (full != null) {
            return queue(full, request, rank, verdict, nowNanos);
        }
        for (RunningConcurrency limit : limits) {
            limit.countAdmitted();
        }
        return switch (verdict) {
            case Verdict.Pass(var ending) ->
                ending == null ? passes[rank] : new Verdict.Pass(new Both(endings[rank], ending));
            case Verdict.Hold(var queue, var until, var refusal, var ending, var turn) ->
                new Verdict.Hold(
                        queue, until, refusal, ending == null ? endings[rank] : new Both(endings[rank], ending), turn);
            case Verdict.Refuse refuse -> refuse;
        };
    }

    private static LocalResponse refusal(RunningConcurrency full, Asked request, long nowNanos) {
        return Refusals.OVERLOADED.of(
                Fields.isCall(request.head()), /* isPools= */ true, full.limit().waitNanos(nowNanos));
    }

    /** Gives the limit that has no room; null if the request has entered all. */
    private @Nullable RunningConcurrency enter(int rank, boolean isWaiting, long nowNanos) {
        for (int i = 0; i < limits.length; i++) {
            if (!limits[i].enter(rank, isWaiting, nowNanos)) {
                leave(i, rank);
                return limits[i];
            }
        }
        return null;
    }

    /** Leaves the first {@code count} limits, as if the request had never come. */
    private void leave(int count, int rank) {
        for (int i = 0; i < count; i++) {
            limits[i].limit().leave(rank);
        }
    }

    /** The request waits until there is room, and as long as the limits by rate say. */
    private Verdict queue(RunningConcurrency full, Asked request, int rank, Verdict byRate, long nowNanos) {
        long notBeforeNanos = byRate instanceof Verdict.Hold hold ? hold.untilNanos() : nowNanos;
        Ending other = switch (byRate) {
            case Verdict.Pass(var ending) -> ending;
            case Verdict.Hold hold -> hold.ending();
            case Verdict.Refuse _ -> null;
        };
        full.countDelayed();
        full.limit().queue(rank);
        var waiting = new Waiting(full, rank, notBeforeNanos, other);
        return new Verdict.Hold(
                full.queue(),
                notBeforeNanos + full.config().maxWait().toNanos(),
                refusal(full, request, nowNanos),
                waiting,
                waiting);
    }

    /** Ends all requests of one rank. */
    private final class Live implements Ending {
        private final int rank;

        private Live(int rank) {
            this.rank = rank;
        }

        @Override
        public void ended(int status, long endpointNanos) {
            long nowNanos = System.nanoTime();
            for (RunningConcurrency limit : limits) {
                limit.ended(rank, status, endpointNanos, nowNanos);
            }
        }

        @Override
        public void refused(int status, long restNanos) {
            long nowNanos = System.nanoTime();
            for (RunningConcurrency limit : limits) {
                limit.refusedByEndpoint(status, restNanos, nowNanos);
            }
        }
    }

    private record Both(Ending one, Ending other) implements Ending {
        @Override
        public void ended(int status, long endpointNanos) {
            one.ended(status, endpointNanos);
            other.ended(status, endpointNanos);
        }

        @Override
        public void refused(int status, long restNanos) {
            one.refused(status, restNanos);
            other.refused(status, restNanos);
        }

        @Override
        public void released() {
            one.released();
            other.released();
        }

        @Override
        public boolean admitsRetry(long nowNanos) {
            return one.admitsRetry(nowNanos) && other.admitsRetry(nowNanos);
        }
    }

    /** A request that waits for room. Confined to its event loop. */
    private final class Waiting implements Admission.Turn, Ending {
        /** In whose queue it stands. */
        private final RunningConcurrency queued;
        /** Which limit had no room for it when it was asked last: there it keeps newcomers back, and nowhere else. */
        private RunningConcurrency at;

        private final int rank;
        private final long notBeforeNanos;
        private final @Nullable Ending other;
        private boolean isLive;

        private Waiting(RunningConcurrency at, int rank, long notBeforeNanos, @Nullable Ending other) {
            queued = at;
            this.at = at;
            this.rank = rank;
            this.notBeforeNanos = notBeforeNanos;
            this.other = other;
        }

        @Override
        public int rank() {
            return rank;
        }

        @Override
        public Answer ask(long nowNanos) {
            if (notBeforeNanos - nowNanos > 0) {
                return Answer.ONE_WAITS;
            }
            RunningConcurrency full = enter(rank, /* isWaiting= */ true, nowNanos);
            if (full != null) {
                if (full != at) { // or it would count twice for a moment
                    full.limit().queue(rank);
                    at.limit().unqueue(rank);
                    at = full;
                }
                return full == queued ? Answer.ALL_WAIT : Answer.ONE_WAITS;
            }
            isLive = true;
            at.limit().unqueue(rank);
            for (RunningConcurrency limit : limits) {
                limit.countAdmitted();
            }
            return Answer.GO;
        }

        @Override
        public void ended(int status, long endpointNanos) {
            if (isLive) {
                endings[rank].ended(status, endpointNanos);
            } else {
                at.limit().unqueue(rank);
                if (status > 0) {
                    at.countRefused(rank);
                }
            }
            if (other != null) {
                other.ended(status, endpointNanos);
            }
        }

        @Override
        public void refused(int status, long restNanos) {
            endings[rank].refused(status, restNanos);
            if (other != null) {
                other.refused(status, restNanos);
            }
        }

        @Override
        public void released() {
            if (other != null) {
                other.released();
            }
        }

        @Override
        public boolean admitsRetry(long nowNanos) {
            return other == null || other.admitsRetry(nowNanos);
        }
    }
}
