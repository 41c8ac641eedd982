package io.headgate.fleet.config;

import io.headgate.base.Json;
import io.headgate.base.Sha256;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.fleet.carry.CarriedFile;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigRepository.Difference;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change that some nodes serve on top of the newest revision before it becomes a revision itself. Drains belong to
 * the revision: they neither conflict with a candidate nor are undone by it. Immutable; stored as JSON.
 *
 * @param written the texts of the added and modified objects, by {@link ConfigObjectId}
 * @param bases for each written or removed object, the fingerprint of the version that it replaces
 */
public record Candidate(SortedMap<String, String> written, SortedMap<String, String> bases) {
    /** The fingerprint of an object that does not exist. */
    private static final String ABSENT = "";

    public Candidate {
        written = Collections.unmodifiableSortedMap(new TreeMap<>(written));
        bases = Collections.unmodifiableSortedMap(new TreeMap<>(bases));
    }

    /** @param stable the texts of at least those objects of the revision that the difference replaces or removes */
    static Candidate of(Difference difference, Map<String, String> stable) {
        SortedMap<String, String> written = new TreeMap<>();
        difference.written().forEach((id, text) -> written.put(id.toString(), text));
        SortedMap<String, String> bases = new TreeMap<>();
        Stream.concat(written.keySet().stream(), difference.removed().stream().map(ConfigObjectId::toString))
                .forEach(id -> bases.put(id, fingerprint(id, stable.get(id))));
        return new Candidate(written, bases);
    }

    /** Returns the ids of the objects that it adds, modifies or removes. */
    public List<ConfigObjectId> objects() {
        return bases.keySet().stream().map(ConfigObjectId::parse).sorted().toList();
    }

    /** Returns the names of those {@link #objects} that have this kind. */
    public Set<String> names(String kind) {
        return ConfigObjectId.ofKind(kind, bases).keySet().stream()
                .map(id -> ConfigObjectId.parse(id).name())
                .collect(Collectors.toSet());
    }

    /** Returns a hash that is the same whenever the same change is made to the same objects. */
    public String hash() {
        SortedMap<String, List<String>> versions = new TreeMap<>();
        bases.forEach((id, base) -> versions.put(id, List.of(base, fingerprint(id, written.get(id)))));
        return HexFormat.of().formatHex(Sha256.of(Json.line(versions)));
    }

    /** Returns those of its objects that have changed since, given the texts of a later revision. */
    public List<String> conflicts(Map<String, String> stable) {
        return bases.keySet().stream()
                .filter(id -> !fingerprint(id, stable.get(id)).equals(bases.get(id)))
                .toList();
    }

    /** Returns whether a revision with these texts has all of its changes. */
    public boolean isPartOf(Map<String, String> stable) {
        return bases.keySet().stream()
                .allMatch(id -> fingerprint(id, stable.get(id)).equals(fingerprint(id, written.get(id))));
    }

    /** Returns its difference to a revision with which it has no {@link #conflicts}. */
    public Difference on(Map<String, String> stable) {
        SortedMap<ConfigObjectId, String> texts = new TreeMap<>();
        written.forEach((id, text) -> texts.put(ConfigObjectId.parse(id), withDrains(id, text, stable.get(id))));
        Set<ConfigObjectId> removed = new HashSet<>(objects());
        removed.removeAll(texts.keySet());
        return new Difference(texts, removed);
    }

    private static String withDrains(String id, String text, @Nullable String stable) {
        DrainKey drain = DrainKey.of(ConfigObjectId.parse(id));
        if (drain == null || stable == null) {
            return text;
        }
        Member current = ConfigObjects.member(id, stable);
        Member own = ConfigObjects.member(id, text);
        return drain.areDrainedAlike(current, own)
                ? text
                : ConfigObjects.text(drain.carry(current, own).value());
    }

    /** Ignores drains, and the random part of a sealed secret. */
    private static String fingerprint(String id, @Nullable String text) {
        if (text == null) {
            return ABSENT;
        }
        DrainKey drain = DrainKey.of(ConfigObjectId.parse(id));
        String content = text;
        if (drain != null) {
            content = ConfigObjects.text(
                    drain.set(ConfigObjects.member(id, text), null).value());
        } else if (CarriedFileNames.isFile(id)) {
            content = CarriedFile.parse(text).map(CarriedFile::fingerprint).orElse(text);
        }
        return HexFormat.of().formatHex(Sha256.of(content));
    }
}
