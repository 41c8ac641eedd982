package io.headgate.proxy;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request goes on, when its route and pool are known and no endpoint has been picked. A {@link Route}
 * has one or none.
 *
 * <p>It is asked once for each request, on the event loop of the client's connection, and by several loops at the same
 * time. So it must not block, and must not throw. What it is given belongs to the loop and is overwritten by the next
 * request: an admission copies what it wants to keep.
 */
@FunctionalInterface
public interface Admission {
    /**
     * Decides about one request. Its content has not been read.
     *
     * @param client who asks, by what trusted proxies say of it
     * @param pool where the route leads, one of its pools if it has several
     * @param nowNanos monotonic nanoseconds: when the head had come
     */
    Verdict decide(RequestHead request, RequestPath path, Client client, Pool pool, long nowNanos);

    /** What becomes of a request. */
    sealed interface Verdict {
        /** An endpoint gets the request at once. */
        record Pass(@Nullable Ending ending) implements Verdict {
            /** For requests whose end is of no interest. */
            public static final Pass UNWATCHED = new Pass(null);
        }

        /** The client gets {@code response} instead of an endpoint's. */
        record Refuse(LocalResponse response) implements Verdict {}

        /**
         * The request waits in {@code queue}, until {@link Proxy#admit} lets it go on or its time is over. It then goes
         * to the newest pool of its pool's name, with the head that was made for its endpoint when it came. As soon as
         * there is no pool of that name, it gets 503.
         *
         * @param untilNanos monotonic nanoseconds, like those that the admission was given
         * @param refusal what the client gets when that time has come, or if there is no room; null if the request goes
         *     on then, as one that is only delayed
         * @param turn says when the request may go on before that; null: only {@link Proxy#admit} does
         */
        record Hold(
                Queue queue,
                long untilNanos,
                @Nullable LocalResponse refusal,
                @Nullable Ending ending,
                @Nullable Turn turn)
                implements Verdict {
            /** Of a request that only waits for a time, or for {@link Proxy#admit}. */
            public Hold(Queue queue, long untilNanos, @Nullable LocalResponse refusal, @Nullable Ending ending) {
                this(queue, untilNanos, refusal, ending, /* turn= */ null);
            }
        }
    }

    /**
     * When a held request may go on, where that depends on others being over. It is asked when a request of the same
     * loop has ended, and every few milliseconds for what happens on other loops. Requests of a queue have all a turn,
     * or none has.
     */
    interface Turn {
        /** How many ranks there are. */
        int RANKS = 4;

        /** {@code 0..RANKS - 1}: who has a lower one is asked first, and may take others' places in a full queue. */
        int rank();

        /** What the request may do now. */
        Answer ask(long nowNanos);

        /** What a request may do that is asked for its turn. */
        enum Answer {
            /** Go on. It is not asked again. */
            GO,
            /** Wait, as all others of its rank in the queue have to, so that nobody asks them. */
            ALL_WAIT,
            /** Wait for something that others in the queue may not need. */
            ONE_WAITS
        }
    }

    /**
     * Where requests wait. Event loops have equal shares of both bounds, rounded up. A request that does not fit gets
     * 503.
     *
     * @param name what {@link Proxy#admit} calls it; it is the same queue in every snapshot
     * @param requests how many may wait, {@code 1..}
     * @param contentBytes how much of their content may wait with them, {@code 0..}. The client of a larger upload is
     *     told to wait after 64 KiB, so that one request brings at most 192 KiB.
     * @param sharePercent of the places, which those of each rank may have though others of a lower one come, {@code
     *     0..100}
     */
    record Queue(String name, int requests, long contentBytes, int sharePercent) {
        public Queue {
            if (requests < 1 || contentBytes < 0 || sharePercent < 0 || sharePercent > 100) {
                throw new IllegalArgumentException("queue " + name + ": " + requests + " requests, " + contentBytes
                        + " bytes of content, " + sharePercent + "% (expected: 1.., 0.., 0..100)");
            }
        }

        /** One in which all requests are alike. */
        public Queue(String name, int requests, long contentBytes) {
            this(name, requests, contentBytes, /* sharePercent= */ 0);
        }
    }

    /**
     * Is told that a request which was not refused at once is over: once, however it ended, and on the loop that asked.
     */
    @FunctionalInterface
    interface Ending {
        /**
         * A request is over.
         *
         * @param status what the client got; 0 if it left before
         * @param endpointNanos how long the last endpoint took for the head of its response; 0 if none has answered
         */
        void ended(int status, long endpointNanos);

        /**
         * An endpoint has answered 429 or 503 and says when to come back. The request may go on to another one; its end
         * is told in any case.
         *
         * @param restNanos above 0
         */
        default void refused(int status, long restNanos) {}

        /** A held request leaves its queue for an endpoint. One that ends without this was never sent. */
        default void released() {}

        /** Returns whether a request that an endpoint may have received may be sent again, and counts it if so. */
        default boolean admitsRetry(long nowNanos) {
            return true;
        }
    }
}
