package io.headgate.rollout.probation;

import io.headgate.base.Json;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.rollout.RolloutPolicy;
import io.headgate.configuration.yaml.EnvironmentTag;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.rollout.analysis.AnalysisScope;
import io.headgate.rollout.state.RolloutRequest;
import io.headgate.rollout.submit.StagingRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects in which a file differs from the accepted one, by how they are applied. Immutable.
 *
 * @param staged those that need probation
 * @param irreversible those whose rollback could lose data or undo work, such as topics
 * @param isEmergency whether the file has a new {@code rollout.emergency}
 */
record FileChange(List<ConfigObjectId> staged, List<ConfigObjectId> irreversible, boolean isEmergency) {
    private static final Set<String> DRAINABLE_KINDS = Set.of("sites", "pools");
    private static final Set<String> DRAIN_KEYS = Set.of("drain", "drained");

    /** Traffic says nothing about the admin endpoint. */
    private static final ConfigObjectId ADMIN = new ConfigObjectId("admin", "");

    static FileChange between(ConfigFileVersion accepted, ConfigFileVersion next) {
        Map<ConfigObjectId, @Nullable Object> before = objects(accepted.text());
        Map<ConfigObjectId, @Nullable Object> after = objects(next.text());
        Set<ConfigObjectId> changed = new TreeSet<>(before.keySet());
        changed.addAll(after.keySet());
        changed.removeIf(id -> id.equals(ADMIN) || Objects.equals(before.get(id), after.get(id)));
        List<ConfigObjectId> irreversible = changed.stream()
                .filter(StagingRules.fleetWide(accepted.configuration(), next.configuration()))
                .toList();
        irreversible.forEach(changed::remove);
        if (!irreversible.isEmpty()) {
            // The policy goes with any object.
            changed.remove(ConfigObjectId.ROLLOUT);
        }
        RolloutPolicy policy = next.configuration().rollout();
        boolean isEmergency = policy != null
                && !policy.emergency().isEmpty()
                && !policy.emergency().equals(policyOf(accepted).emergency());
        return new FileChange(List.copyOf(changed), irreversible, isEmergency);
    }

    private static RolloutPolicy policyOf(ConfigFileVersion accepted) {
        return Objects.requireNonNullElse(accepted.configuration().rollout(), RolloutPolicy.DEFAULT);
    }

    /** Returns a hash of a valid text that ignores comments, layout, drains and the admin endpoint. */
    static String objectsHash(String text) {
        Map<String, @Nullable Object> sorted = new TreeMap<>();
        objects(text).forEach((id, object) -> sorted.put(id.toString(), object));
        sorted.remove(ADMIN.toString());
        return ConfigFileVersion.hashOf(Json.line(sorted));
    }

    /** Returns the objects of a valid text, without their drains. */
    private static Map<ConfigObjectId, @Nullable Object> objects(String text) {
        if (!(YamlReader.read("", text, EnvironmentTag.KEEP, new ProblemCollector())
                instanceof YamlNode.Mapping root)) {
            throw new IllegalStateException("not enough memory to compare the file with the accepted one");
        }
        Map<ConfigObjectId, @Nullable Object> objects = new HashMap<>();
        ConfigObjects.split(root).forEach((id, member) -> {
            Object plain = ConfigObjects.plain(member.value());
            if (DRAINABLE_KINDS.contains(id.kind())) {
                removeDrains(plain);
            }
            objects.put(id, plain);
        });
        return objects;
    }

    private static void removeDrains(@Nullable Object object) {
        if (object instanceof Map<?, ?> keys) {
            keys.keySet().removeIf(DRAIN_KEYS::contains);
            if (keys.get("endpoints") instanceof List<?> endpoints) {
                endpoints.forEach(FileChange::removeDrains);
            }
        }
    }

    /** Returns why the file applies without probation, or null if it does not. */
    @Nullable
    String whyDirect() {
        if (!staged.isEmpty()) {
            return null;
        }
        return irreversible.isEmpty()
                ? "it changes only drains, the admin endpoint or the layout"
                : "a rollback of " + listed(irreversible) + " would not be safe";
    }

    /** Returns why the file can be neither applied directly nor put on probation, or null. */
    @Nullable
    String whyMixed() {
        return staged.isEmpty() || irreversible.isEmpty()
                ? null
                : "the change mixes objects that need probation (" + listed(staged) + ") with objects whose rollback"
                        + " would not be safe (" + listed(irreversible) + "); add or change the latter first, in an"
                        + " edit of their own, and remove them last";
    }

    /** Returns the request for its rollout. A change cannot weaken the policy that judges it. */
    RolloutRequest request(ConfigFileVersion accepted, ConfigFileVersion next, Attribution attribution, long base) {
        RolloutPolicy policy = policyOf(accepted);
        // A listener with recent clients is stopped beforehand, and the baseline also knows those of long ago.
        List<String> removals = staged.stream()
                .filter(id -> id.kind().equals("listeners"))
                .map(ConfigObjectId::toString)
                .toList();
        return new RolloutRequest(
                attribution,
                base,
                objectsHash(next.text()) + ConfigFileVersion.hashOf(next.text()),
                listed(Stream.concat(staged.stream(), irreversible.stream()).toList()),
                /* force= */ false,
                (int) StagingRules.bake(policy, staged, accepted.configuration(), next.configuration())
                        .toSeconds(),
                List.of(),
                AnalysisScope.of(staged, next.configuration(), policy.ignored(), removals));
    }

    private static String listed(List<ConfigObjectId> objects) {
        return ProblemCollector.listed(
                objects.stream().map(ConfigObjectId::toString).toList());
    }
}
