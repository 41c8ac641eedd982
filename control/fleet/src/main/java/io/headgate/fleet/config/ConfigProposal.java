package io.headgate.fleet.config;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ConfigProblem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A validated edit of the shared configuration that has not been written.
 *
 * @param current the revision that it is based on
 * @param next the configuration that results from it
 * @param drains the objects whose drains it changes
 * @param onlyDrains those of {@code drains} of which it changes nothing else
 */
public record ConfigProposal(
        ConfigRevision current,
        Candidate candidate,
        Configuration next,
        Set<ConfigObjectId> drains,
        Set<ConfigObjectId> onlyDrains,
        List<ConfigDiff> diffs,
        List<ConfigProblem> warnings) {

    /** @param stable the texts of the objects of {@code current} that the candidate replaces or removes */
    static ConfigProposal of(
            ConfigEditor.Outcome preview, Candidate candidate, Configuration next, Map<String, String> stable) {
        Set<ConfigObjectId> drains = new TreeSet<>();
        Set<ConfigObjectId> onlyDrains = new TreeSet<>();
        candidate.written().forEach((name, text) -> {
            ConfigObjectId id = ConfigObjectId.parse(name);
            DrainKey drain = DrainKey.of(id);
            String before = stable.get(name);
            if (drain == null || before == null) {
                return;
            }
            var current = ConfigObjects.member(name, before);
            var written = ConfigObjects.member(name, text);
            if (!drain.areDrainedAlike(drain.carry(current, written), written)) {
                drains.add(id);
                if (drain.areOtherwiseEqual(current, written)) {
                    onlyDrains.add(id);
                }
            }
        });
        return new ConfigProposal(
                preview.before(), candidate, next, drains, onlyDrains, preview.diffs(), preview.warnings());
    }
}
