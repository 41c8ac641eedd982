package io.headgate.replica;

import java.time.Duration;

/**
 * The auto-compaction policy: which superseded versions a store keeps, by age or by number of revisions. The options
 * mean the same as etcd's.
 */
public sealed interface HistoryRetention {
    /** All. */
    record All() implements HistoryRetention {}

    /**
     * Those that were superseded within this time. It compacts when so much time has passed since it did last, but
     * every hour at least, so that up to twice as much is kept.
     */
    record Age(Duration age) implements HistoryRetention {
        public Age {
            if (!age.isPositive()) {
                throw new IllegalArgumentException("age: " + age + " (expected: more than zero)");
            }
        }
    }

    /** Those of so many revisions before the newest one. It compacts every five minutes. */
    record Revisions(long revisions) implements HistoryRetention {
        public Revisions {
            if (revisions < 1) {
                throw new IllegalArgumentException("revisions: " + revisions + " (expected: 1 or more)");
            }
        }
    }
}
