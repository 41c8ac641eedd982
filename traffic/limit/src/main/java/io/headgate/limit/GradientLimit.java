package io.headgate.limit;

import io.headgate.limit.LatencyWindows.Window;

/**
 * An adaptive concurrency limit for a pool, derived from its latency. Immutable; {@link #after} returns the limit for
 * the next window.
 *
 * <p>After the gradient limits of Netflix's concurrency-limits and of Envoy's adaptive concurrency filter: a pool that
 * takes much longer than at its best has a queue, and gets fewer requests at a time; one that does not gets a few more.
 *
 * <h2>How long the queue may be</h2>
 *
 * <p>Half as long as what the pool works on, which is more than chance makes of a latency. That would be nobody at a
 * pool that works on one or two requests. These come by chance, so it would be idle half of the time; and its latency
 * doubles with each that waits. So three may wait in any case, as TCP Vegas bounds the packets that queue.
 *
 * <h2>What the best latency is</h2>
 *
 * <p>All depends on that, and it cannot be remembered for ever. A pool whose requests have become slower by themselves
 * would get fewer and fewer of them, and would not become faster by it. A pool that has been overloaded from the
 * beginning would never have shown its best. Forgetting the best after a time takes the overload for the normal state.
 * Measuring it anew with a handful of requests at a time refuses all others meanwhile.
 *
 * <p>So this looks at what a smaller limit does. Where requests queue, two thirds of them at a time take two thirds of
 * the latency. Where they do not, they take as long as before: then that is the best latency, and the limit goes back
 * to where nothing more would queue than may. Each series of cuts is judged so. Now and then the limit is cut for that
 * purpose only, until a cut does not help; as a limit stands above what a pool works on, the pool hardly notices.
 *
 * <p>A latency is what the requests make it that are there on average. While a queue grows, or where the least
 * important requests leave room to others, they are fewer than the limit.
 *
 * <pre>
 *            latency grows, or            cut did not help: this is the best latency
 *   START ───────────────────► SEARCH ───────────────────► FOLLOW ──┐ up by a little, or down by the gradient
 *   doubles     soon             ▲ cuts                      │  ▲   │
 *                                └───────────────────────────┘  └───┘
 *                                   after {@value #SEARCH_AFTER} windows
 * </pre>
 *
 * <p>A start ends with a search even if the latency stays the same: clients may have queued from the beginning.
 *
 * <p>A pool that has fewer requests than half of the limit is not bounded by it, and the limit stays as long as the
 * latency is good. If it is not, the load may be growing slowly below a limit that is too high.
 *
 * <p>Worked number: 100 servers that take 10 ms each. With 160 requests at a time one takes 16 ms, more than 1.5 times
 * the best, and the limit becomes 150. It is then between 150 and 162, and the pool serves 10,000 requests a second.
 * One server that takes 10 ms gets 4 or 5 at a time.
 *
 * @param limit requests at a time, not rounded
 * @param bestNanos the latency of the pool without a queue; 0: not known yet
 * @param cutFrom how many requests there were on average when the present series of cuts was judged last; 0: there is
 *     none
 * @param cutFromNanos the latency with so many
 * @param windows how many there have been since the last search
 */
record GradientLimit(State state, double limit, long bestNanos, double cutFrom, long cutFromNanos, int windows) {
    /** What it does while the latency is good. */
    enum State {
        START,
        FOLLOW,
        SEARCH,
        /** A cut seems not to have helped, but it may, or the pool was faster once: one more has to agree. */
        DOUBT
    }

    /** Where a limit begins that knows nothing: it is at 320 four windows later if the pool can take that. */
    static final int FIRST = 20;

    /** How many times the best latency is still good: less would take the usual variation for a queue. */
    private static final double GOOD = 1.5;

    /**
     * How many may queue in any case. Requests come by chance: a pool that works on few of them is idle half of the
     * time unless some wait.
     */
    private static final double QUEUE = 3;

    private static final double STEEPEST_CUT = 0.5;
    private static final double SEARCH_CUT = 0.6;
    /** A smaller cut says too little of what it does. */
    private static final double JUDGED_CUT = 0.7;
    /** So many windows in which requests may have queued, and the best latency has to be looked for. */
    private static final int FIRST_SEARCH_AFTER = 5;
    /** At least ten seconds. */
    static final int SEARCH_AFTER = 100;

    /**
     * The least and the greatest limit.
     *
     * @param least {@code 1..most}
     */
    record Range(int least, int most) {
        double clamp(double limit) {
            return Math.clamp(limit, least, most);
        }
    }

    static GradientLimit first(Range range) {
        return new GradientLimit(State.START, range.clamp(FIRST), 0, 0, 0, 0);
    }

    /**
     * A window as far as the limit has to do with it.
     *
     * @param nanos what a request took
     * @param live how many there were on average, which is what made it take so long
     * @param peak how many there were at most; more than {@code live} where the least important requests have to leave
     *     room to others, or where a queue grows
     */
    private record Seen(long nanos, double live, double peak) {
        private static Seen of(Window window, double limit) {
            double most = Math.max(1, (int) limit);
            double live = Math.clamp(window.meanLive(), 1, most);
            return new Seen(window.medianNanos(), live, Math.clamp(window.mostLive(), live, most));
        }

        /**
         * How many there may be on average with few enough of them in a queue. The pool works on as many as it would
         * answer within {@code best}, what one takes without a queue.
         */
        private double most(long best) {
            return GradientLimit.most(live * best / nanos);
        }

        /** Whether there were more than the smallest pool may have. */
        private boolean mayQueue() {
            return live > GradientLimit.most(1);
        }
    }

    private static double most(double working) {
        return Math.max(GOOD * working, Math.max(1, working) + QUEUE);
    }

    /** The limit for the next window. */
    GradientLimit after(Window window, Range range) {
        if (window.answers() < LatencyWindows.LEAST_ANSWERS) {
            return this;
        }
        if (window.medianNanos() == LatencyWindows.NEVER) {
            // What a pool has shown before it was ever searched may be no better than this.
            State next = state == State.FOLLOW ? state : State.SEARCH;
            return new GradientLimit(next, range.clamp(limit * STEEPEST_CUT), bestNanos, 0, 0, windows);
        }
        Seen seen = Seen.of(window, limit);
        boolean isGood = bestNanos == 0 || seen.live <= seen.most(bestNanos);
        if (window.mostLive() < limit / 2 && isGood && !isUnproven(seen)) {
            return idle(seen);
        }
        return cutFrom > 0 && seen.live <= JUDGED_CUT * cutFrom
                ? judge(seen, range)
                : new GradientLimit(state, limit, better(seen.nanos), cutFrom, cutFromNanos, windows + 1)
                        .follow(seen, range);
    }

    /** What the cuts since the last judgement have done. */
    private GradientLimit judge(Seen seen, Range range) {
        // What is left of a latency that is all queue.
        double part = seen.live / cutFrom;
        if (seen.nanos < cutFromNanos * (1 + part) / 2) {
            State next = state == State.DOUBT ? State.SEARCH : state;
            return new GradientLimit(next, limit, better(seen.nanos), seen.live, seen.nanos, windows)
                    .follow(seen, range);
        }
        boolean isDoubtful = seen.nanos > GOOD * bestNanos || seen.nanos < cutFromNanos * (3 + part) / 4;
        if (isDoubtful && state != State.DOUBT && limit >= range.least + 1) {
            return new GradientLimit(
                    State.DOUBT, range.clamp(seen.peak * SEARCH_CUT), bestNanos, cutFrom, cutFromNanos, windows);
        }
        // A pool that has slowed down during the cuts has not shown that it can work on more requests than before.
        double working = cutFrom * Math.min(seen.nanos, cutFromNanos) / cutFromNanos;
        double most = most(working) * seen.peak / seen.live;
        return new GradientLimit(State.FOLLOW, range.clamp(most), seen.nanos, 0, 0, 0);
    }

    /** The limit bounds nobody, and nothing queues. */
    private GradientLimit idle(Seen seen) {
        boolean isStart = state == State.START;
        return new GradientLimit(
                isStart ? state : State.FOLLOW,
                Math.max(limit, cutFrom),
                better(seen.nanos),
                0,
                0,
                isStart && seen.mayQueue() ? windows + 1 : windows);
    }

    /** Whether all that is known of the best latency may be that of a queue which was there from the beginning. */
    private boolean isUnproven(Seen seen) {
        return state == State.START && windows >= FIRST_SEARCH_AFTER && seen.mayQueue();
    }

    /**
     * Half of the way, since the least of many medians is the one that has erred most. None errs by as much as a queue
     * makes of a latency: then the pool has become faster.
     */
    private long better(long nanos) {
        return bestNanos == 0 || GOOD * nanos < bestNanos ? nanos : Math.min(bestNanos, (bestNanos + nanos) / 2);
    }

    private GradientLimit follow(Seen seen, Range range) {
        double most = seen.most(bestNanos);
        boolean isGood = seen.live <= most;
        if (limit < range.least + 1 && (state == State.SEARCH || seen.nanos > GOOD * bestNanos)) {
            // There is no smaller limit to try. The allowed queue is ignored, because it would excuse a stale best
            // latency, and the limit would stay near its minimum until the next search.
            return new GradientLimit(State.FOLLOW, range.clamp(seen.most(seen.nanos)), seen.nanos, 0, 0, 0);
        }
        return switch (state) {
            case START -> {
                if (!isGood) {
                    // The queue was still growing, so this window's latency is too low for its concurrency. Compared
                    // with it, a cut would seem useless. The next window is the baseline instead.
                    yield to(State.SEARCH, SEARCH_CUT * seen.peak, range);
                }
                yield isUnproven(seen) ? cut(State.SEARCH, SEARCH_CUT, seen, range) : to(state, 2 * limit, range);
            }
            case SEARCH, DOUBT -> cut(state, SEARCH_CUT, seen, range);
            case FOLLOW -> {
                if (!isGood) {
                    yield cut(state, Math.max(STEEPEST_CUT, most / seen.live), seen, range);
                }
                yield windows >= SEARCH_AFTER
                        ? to(State.SEARCH, limit, range).cut(State.SEARCH, SEARCH_CUT, seen, range)
                        : to(state, Math.max(most(1), limit + Math.min(Math.sqrt(limit), limit / 4)), range);
            }
        };
    }

    /** Ends a series of cuts. */
    private GradientLimit to(State next, double nextLimit, Range range) {
        return new GradientLimit(next, range.clamp(nextLimit), bestNanos, 0, 0, windows);
    }

    private GradientLimit cut(State next, double part, Seen seen, Range range) {
        boolean isFirst = cutFrom == 0;
        return new GradientLimit(
                next,
                range.clamp(seen.peak * part),
                bestNanos,
                isFirst ? seen.live : cutFrom,
                isFirst ? seen.nanos : cutFromNanos,
                next == State.SEARCH ? 0 : windows);
    }
}
