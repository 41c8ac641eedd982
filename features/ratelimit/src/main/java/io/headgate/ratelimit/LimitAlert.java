package io.headgate.ratelimit;

/** A notice to operators that a rate limit is saturated, has recovered, or has more keys than it can track. */
public sealed interface LimitAlert {
    String limit();

    /** One sentence. */
    String words();

    /** The limit has rejected requests in each of the last minutes: it is too low, or a client keeps retrying. */
    record Saturated(String limit, int minutes) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " has rejected requests in each of the last " + minutes
                    + " minutes. Run 'headgate limit show " + limit + "' for details.";
        }
    }

    /** A previously saturated limit has rejected no request for a minute. */
    record Relieved(String limit) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " no longer rejects requests";
        }
    }

    /** There are more keys than it tells apart, so that some share a quota. */
    record Crowded(String limit) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " has more active keys than it can track, so some share a quota."
                    + " Raise limits." + limit + ".keys.";
        }
    }
}
