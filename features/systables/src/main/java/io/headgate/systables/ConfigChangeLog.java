package io.headgate.systables;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.sql.spi.SqlType;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a node's active configuration: when each became active, the drains that it began or ended and,
 * for a file, the objects that differ. Time is an argument. Thread-safe.
 *
 * <p>A reload only hands over the text of the file. Texts are parsed by {@link #compareFiles}, so that neither a start
 * nor a reload takes longer, and never if the file does not change.
 */
public final class ConfigChangeLog {
    public static final String TABLE = "config_changes";

    private static final int CAPACITY = 100;
    private static final int MAX_NAMES = 20;

    /** The number of texts that may wait to be compared. */
    private static final int MAX_PENDING = 4;

    // Guarded by this object's monitor.
    private final Deque<Change> changes = new ArrayDeque<>();
    private final Deque<Comparison> pending = new ArrayDeque<>();
    private @Nullable String text;

    /** Null before the first configuration. */
    private @Nullable Set<String> drained;

    private static final class Change {
        private final Instant time;
        private final long revision;
        private final List<String> drains;

        /** Written once by the thread that compares, and read by queries. Null while unknown. */
        private volatile @Nullable List<String> objects;

        Change(Instant time, long revision, List<String> drains) {
            this.time = time;
            this.revision = revision;
            this.drains = drains;
        }
    }

    private record Comparison(Change change, String before, String after) {}

    /**
     * Notes that a configuration has become active. The first is no change.
     *
     * @param file the text of the configuration file; null if there is none, or it is not to be compared
     */
    public synchronized void applied(Configuration configuration, long revision, @Nullable String file, Instant now) {
        Set<String> next = drained(configuration);
        if (drained != null) {
            var change = new Change(now, revision, drains(drained, next));
            add(changes, change, CAPACITY);
            if (text != null && file != null) {
                add(pending, new Comparison(change, text, file), MAX_PENDING);
            }
        }
        drained = next;
        text = file;
    }

    private static <T> void add(Deque<T> queue, T item, int capacity) {
        if (queue.size() == capacity) {
            queue.removeFirst();
        }
        queue.addLast(item);
    }

    private static Set<String> drained(Configuration configuration) {
        Set<String> drained = new TreeSet<>();
        for (SiteConfig site : configuration.sites()) {
            if (site.drain() != null) {
                drained.add("site " + site.name());
            }
        }
        for (PoolConfig pool : configuration.pools()) {
            for (EndpointConfig endpoint : pool.endpoints()) {
                if (endpoint.drain()) {
                    drained.add("endpoint " + endpoint.address() + " of pool " + pool.name());
                }
            }
        }
        return drained;
    }

    private static List<String> drains(Set<String> before, Set<String> after) {
        return shortened(Stream.concat(
                after.stream().filter(name -> !before.contains(name)).map(name -> name + " is drained"),
                before.stream().filter(name -> !after.contains(name)).map(name -> name + " is no longer drained")));
    }

    private static List<String> shortened(Stream<String> names) {
        List<String> all = names.toList();
        return all.size() <= MAX_NAMES
                ? all
                : Stream.concat(all.stream().limit(MAX_NAMES), Stream.of((all.size() - MAX_NAMES) + " more"))
                        .toList();
    }

    /** Finds the objects that the latest reloads have changed. Linear time in the size of the file, if any has. */
    public void compareFiles() {
        for (Comparison next = nextComparison(); next != null; next = nextComparison()) {
            try {
                next.change.objects = next.before.equals(next.after)
                        ? List.of()
                        : differences(objects(next.before), objects(next.after));
            } catch (ConfigRejectedException _) {
                // The file was replaced again while it was being applied, so its objects stay unknown.
            }
        }
    }

    private synchronized @Nullable Comparison nextComparison() {
        return pending.pollFirst();
    }

    private static Map<ConfigObjectId, String> objects(String file) {
        Map<ConfigObjectId, String> objects = new HashMap<>();
        ConfigFiles.objectsAsWritten("configuration", file)
                .forEach((id, member) -> objects.put(id, ConfigObjects.text(member.value())));
        return objects;
    }

    private static List<String> differences(Map<ConfigObjectId, String> before, Map<ConfigObjectId, String> after) {
        return shortened(Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(id -> !Objects.equals(before.get(id), after.get(id)))
                .distinct()
                .sorted()
                .map(ConfigObjectId::toString));
    }

    private synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    public SystemTableDefinition table() {
        return SystemTableDefinition.whole(
                TABLE,
                "The last " + CAPACITY + " configurations that became active after the node's first.",
                List.of(
                        new SystemColumn("time", SqlType.TIMESTAMPTZ, "Time when it became active on the node."),
                        new SystemColumn("revision", SqlType.BIGINT, "Its revision."),
                        new SystemColumn(
                                "objects",
                                SqlType.TEXT_ARRAY,
                                "Objects of a configuration file that were added, changed or removed. Null if"
                                        + " unknown; for a shared configuration, see revisions."),
                        new SystemColumn("drains", SqlType.TEXT_ARRAY, "Drains that began or ended with it.")),
                _ -> {
                    compareFiles();
                    return changes().stream()
                            .map(change -> Arrays.<@Nullable Object>asList(
                                    RelationTables.moment(change.time), change.revision, change.objects, change.drains))
                            .toList();
                });
    }
}
