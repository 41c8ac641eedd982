package io.headgate.bench.load;

/** The schedule on which a load generator sends requests: at a fixed rate or in a closed loop. */
public sealed interface LoadPacing {

    /** Each as soon as it has the answer to its last call. */
    record Closed() implements LoadPacing {}

    /** At a fixed rate for all clients together, whatever the answers do. */
    record Fixed(int perSecond) implements LoadPacing {
        private static final long NANOS_PER_SECOND = 1_000_000_000;

        public long periodNanos() {
            return NANOS_PER_SECOND / perSecond;
        }
    }
}
