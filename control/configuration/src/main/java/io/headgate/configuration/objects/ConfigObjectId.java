package io.headgate.configuration.objects;

import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.rollout.RolloutPolicy;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The identifier of one configuration object: {@code pools/api} for an entry of {@code pools}, or {@code dns} for a
 * top-level key that has a single value. Identifiers sort in the usual order of a configuration file.
 *
 * @param kind a top-level key
 * @param name the entry's key; empty for the whole of a top-level key
 */
public record ConfigObjectId(String kind, String name) implements Comparable<ConfigObjectId> {
    /** The rollout policy. */
    public static final ConfigObjectId ROLLOUT = new ConfigObjectId(RolloutPolicy.KEY, "");

    private static final List<String> REGISTERED =
            ObjectKind.ALL.stream().map(ObjectKind::key).toList();

    /** The top-level keys whose entries are objects. */
    public static final List<String> NAMED = Stream.concat(
                    REGISTERED.stream(), Stream.of("listeners", "hosts", "pools"))
            .toList();

    private static final List<String> ORDER = Stream.of(
                    List.of("sites", "data-stores", "dns", "listeners", "hosts", "pools"),
                    REGISTERED,
                    List.of(
                            "delivery",
                            "admin",
                            "sql",
                            "access-log",
                            "tracing",
                            "cache",
                            "announce",
                            "drain",
                            "tunnel-drain",
                            "rollout"))
            .flatMap(List::stream)
            .distinct()
            .toList();

    private static final Comparator<ConfigObjectId> BY_KIND =
            Comparator.comparingInt(ConfigObjectId::place).thenComparing(ConfigObjectId::kind);

    /** Reads what {@link #toString} writes. */
    public static ConfigObjectId parse(String text) {
        int slash = text.indexOf('/');
        return slash < 0
                ? new ConfigObjectId(text, "")
                : new ConfigObjectId(text.substring(0, slash), text.substring(slash + 1));
    }

    /** Returns the named objects of one kind, from a map whose keys are identifiers as text. Logarithmic time. */
    public static <V> SortedMap<String, V> ofKind(String kind, SortedMap<String, V> objects) {
        // The digit zero is the character after the slash.
        return objects.subMap(kind + "/", kind + "0");
    }

    private int place() {
        int place = ORDER.indexOf(kind);
        return place < 0 ? ORDER.size() : place;
    }

    @Override
    public int compareTo(ConfigObjectId other) {
        return kind.equals(other.kind) ? name.compareTo(other.name) : BY_KIND.compare(this, other);
    }

    @Override
    public String toString() {
        return name.isEmpty() ? kind : kind + "/" + name;
    }
}
