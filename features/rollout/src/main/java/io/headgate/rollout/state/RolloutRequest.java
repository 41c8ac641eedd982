package io.headgate.rollout.state;

import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.rollout.analysis.AnalysisScope;
import java.util.List;
import java.util.Objects;

/**
 * The fixed part of a rollout: the change, and the rules by which it is judged. Stored as JSON.
 *
 * @param base the stable revision at the start
 * @param hash identifies the change together with its {@code scope}
 * @param objects names the changed objects for operators
 * @param force whether the promotion skips the checks that {@code --force} skips
 * @param sites those that get the change first
 */
public record RolloutRequest(
        Attribution attribution,
        long base,
        String hash,
        String objects,
        boolean force,
        int bakeSeconds,
        List<String> sites,
        AnalysisScope scope) {
    public RolloutRequest {
        Objects.requireNonNull(attribution);
        Objects.requireNonNull(scope);
        sites = List.copyOf(sites);
    }
}
