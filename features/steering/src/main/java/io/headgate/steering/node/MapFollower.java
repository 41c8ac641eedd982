package io.headgate.steering.node;

import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.store.StoreFollower;
import io.headgate.steering.store.LeaderSummary;
import io.headgate.steering.store.MapCopy;
import io.headgate.steering.store.MapDirectory;
import io.headgate.steering.store.MapHead;
import io.headgate.steering.store.MapRepository;
import io.headgate.steering.store.MapVersion;
import io.headgate.steering.store.StoredMapHead;
import io.headgate.store.Bytes;
import io.headgate.store.Store;
import io.headgate.store.WatchRequest;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's measured maps and their disk copies equal to the heads in the store. If a head is missing or
 * unreadable, the node keeps the version that it has. Thread-safe.
 */
final class MapFollower implements AutoCloseable {

    /** Changes are watched. Polling notices a dead connection, and repeats what has failed. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ServedMaps served;
    private final Path root;
    private final boolean isStandalone;
    private final EventLog events;
    private final StoreFollower follower;

    /** Held from reading the heads until they are saved, so that older ones never replace newer ones. */
    private final ReentrantLock reading = new ReentrantLock();

    private final Map<String, Progress> progress = new ConcurrentHashMap<>();

    /**
     * This node's state of a map, apart from its content.
     *
     * @param summaryNanos when the summary was written, by this node's monotonic clock
     * @param problems why it cannot use or save the newest version
     * @param damage see {@link NodeMapReport#damage}
     * @param saved the head of the disk copy; null if that is not known to be intact
     */
    record Progress(
            @Nullable LeaderSummary summary,
            long summaryNanos,
            List<String> problems,
            @Nullable String damage,
            @Nullable MapHead saved) {
        static final Progress UNKNOWN = new Progress(null, 0, List.of(), null, null);
    }

    /** @param isStandalone whether the disk also keeps the history, because the store is only in memory */
    MapFollower(
            ServedMaps served,
            StoreAddress store,
            Path root,
            boolean isStandalone,
            TaskSupervisor tasks,
            EventLog events) {
        this.served = served;
        this.root = root;
        this.isStandalone = isStandalone;
        this.events = events;
        follower = new StoreFollower(
                "map-follower", tasks, store, StoreFollower.Schedule.every(POLL_INTERVAL), (connected, watches) -> {
                    watches.watch(WatchRequest.of(MapRepository.STATES, 0), _ -> {});
                    return _ -> read(connected);
                });
    }

    /** Reads the store soon. The first call starts the thread. */
    void pollNow() {
        follower.pollNow();
    }

    Progress progress(String map) {
        return progress.getOrDefault(map, Progress.UNKNOWN);
    }

    /** Serves and saves the newest versions. */
    void read(Store store) throws InterruptedException {
        reading.lockInterruptibly();
        try {
            Map<Bytes, Bytes> states = MapRepository.states(store);
            Map<String, ServedMap> maps = served.all();
            progress.keySet().retainAll(maps.keySet());
            maps.forEach((name, map) -> follow(name, map.copy(), new MapRepository(store, name), states));
        } finally {
            reading.unlock();
        }
    }

    private void follow(String name, MapCopy before, MapRepository repository, Map<Bytes, Bytes> states) {
        Progress known = progress(name);
        StoredMapHead stored = repository.headIn(states);
        MapHead head = stored.head();
        String unreadable = stored.problem();
        MapHead saved = known.saved;
        List<String> problems = new ArrayList<>();
        Map<String, Bytes> fetched = new HashMap<>();
        if (head != null && !head.equals(before.head())) {
            try {
                MapCopy next = before.advance(head, id -> {
                    Bytes chunk = repository.chunk(id);
                    fetched.put(id, chunk);
                    return chunk;
                });
                served.adopt(name, next);
                announce(name, before.head(), head);
            } catch (IOException e) {
                unreadable = ErrorText.of(e);
            }
        }
        String keeps = "this node keeps version " + before.version().number() + ", because ";
        if (unreadable != null) {
            problems.add(keeps + "it cannot read the newest one: " + unreadable);
        } else if (head == null && !before.head().equals(MapHead.NONE)) {
            problems.add(keeps + "the store has none. The leader publishes its own copy again.");
        } else if (head != null && !head.equals(saved)) {
            var directory = new MapDirectory(root, name);
            try {
                directory.save(head, isStandalone ? repository.history() : List.of(), fetched, repository::chunk);
                saved = head;
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                problems.add("cannot write the disk copy in " + directory.path() + ": " + reasonOf(e)
                        + ". A restart may lose the newest version.");
            }
        }
        problems.stream()
                .filter(problem -> !known.problems.contains(problem))
                .forEach(problem -> events.publish(NodeEvent.Kind.PROBLEM, "map " + name + ": " + problem));
        LeaderSummary summary = repository.summaryIn(states).orElse(null);
        progress.put(
                name,
                new Progress(
                        summary, writtenNanos(known, summary), problems, stored.isNewer() ? null : unreadable, saved));
    }

    /** Omits the name of a temporary file, which would make each attempt a new problem. */
    private static String reasonOf(IOException failure) {
        return failure instanceof FileSystemException ofFile && ofFile.getFile() != null
                ? ErrorText.of(Path.of(ofFile.getFile()), failure)
                : ErrorText.of(failure);
    }

    /** Clocks may differ, so the leader's time is used only for a summary that this node has not seen arrive. */
    private static long writtenNanos(Progress known, @Nullable LeaderSummary summary) {
        if (summary == null || summary.equals(known.summary)) {
            return known.summaryNanos;
        }
        long ageSeconds = known.summary == null
                ? Math.clamp(Duration.between(summary.time(), Instant.now()).toSeconds(), 0, Integer.MAX_VALUE)
                : 0;
        return System.nanoTime() - TimeUnit.SECONDS.toNanos(ageSeconds);
    }

    private void announce(String name, MapHead before, MapHead after) {
        MapVersion version = after.version();
        if (!version.equals(before.version())) {
            publish(
                    name,
                    version.restores() == null ? "published" : "rolled-back",
                    version,
                    (version.isShadow() ? "shadow version " : "version ") + version.number() + " by " + version.author()
                            + ": " + version.reason());
        }
        MapHead.Freeze freeze = after.freeze();
        if (freeze != null && before.freeze() == null) {
            publish(name, "frozen", version, "frozen at version " + version.number() + " by " + freeze.by());
        } else if (freeze == null && before.freeze() != null) {
            publish(name, "unfrozen", version, "no longer frozen");
        }
    }

    private void publish(String name, String change, MapVersion version, String message) {
        events.publish(
                NodeEvent.Kind.MAP,
                "map " + name + ": " + message,
                EventLog.fields(
                        Map.entry("map", name), Map.entry("change", change), Map.entry("version", version.number())));
    }

    @Override
    public void close() {
        follower.close();
    }
}
