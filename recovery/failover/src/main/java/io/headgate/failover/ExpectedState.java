package io.headgate.failover;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state in which a run should have left a data store.
 *
 * @param writer the site that must take the writes; null if any one may
 * @param followers the sites whose standbys must be replicating
 * @param lostSite the site that a disaster gave up; null for other runs
 */
public record ExpectedState(
        @Nullable String writer,
        Set<String> followers,
        @Nullable String lostSite) {
    public ExpectedState {
        followers = Set.copyOf(followers);
    }
}
