package io.headgate.configuration.rollout;

import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import java.time.Duration;
import java.util.List;

/**
 * The policy by which changes are staged and judged.
 *
 * @param bake how long each stage is watched
 * @param sites the sites that get a change first, in this order; the others follow by their traffic
 * @param ignored the signals that do not cause a rollback
 * @param emergency a standalone node skips the probation of a file in which this text is new; empty for none
 */
public record RolloutPolicy(Duration bake, List<String> sites, List<RolloutSignal> ignored, String emergency) {
    /** The top-level key. */
    public static final String KEY = "rollout";

    public static final DurationBounds BAKE = new DurationBounds(Duration.ofSeconds(5), Duration.ofHours(24));
    public static final RolloutPolicy DEFAULT =
            new RolloutPolicy(Duration.ofMinutes(1), List.of(), List.of(), /* emergency= */ "");

    public RolloutPolicy {
        BAKE.check("bake", bake);
        sites = sites.stream().distinct().toList();
        ignored = List.copyOf(ignored);
    }

    /** Reads the section of a file, or of a shared configuration. */
    public static RolloutPolicy read(YamlSection section, DeclaredNames sites, boolean isShared) {
        if (isShared) {
            section.conflict(
                    "emergency", "only for the file of a standalone node. Remove it, and use apply --emergency.");
        }
        return new RolloutPolicy(
                section.duration("bake", DEFAULT.bake, BAKE),
                section.list("sites", sites::refer),
                section.list("ignore", value -> value.word(RolloutSignal.values())),
                section.read("emergency", "", value -> value.text(TextRule.ANY)));
    }
}
