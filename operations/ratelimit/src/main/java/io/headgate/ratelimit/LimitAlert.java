package io.headgate.ratelimit;

/** A notice to operators that a rate limit is saturated, has recovered, or has more keys than it can track. */
public sealed interface LimitAlert {
    String limit();

    /** One sentence. */
    String words();

    /** It has refused somebody in every minute: it is too low, or somebody does not give up. */
    record Saturated(String limit, int minutes) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " has refused requests in each of the last " + minutes
                    + " minutes: headgate limit show " + limit + " tells whose";
        }
    }

    /** Nobody has been refused for a minute, after a long time. */
    record Relieved(String limit) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " refuses nobody again";
        }
    }

    /** There are more keys than it tells apart, so that some share a quota. */
    record Crowded(String limit) implements LimitAlert {
        @Override
        public String words() {
            return "limit " + limit + " has more keys in use than it tells apart, and some share a quota"
                    + " (expected: a higher limits." + limit + ".keys)";
        }
    }
}
