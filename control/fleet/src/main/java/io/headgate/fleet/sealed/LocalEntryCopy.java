package io.headgate.fleet.sealed;

import io.headgate.base.Backoff;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of the store's entries on its own disk, still sealed. It is written on a thread of its own, so that a
 * slow or full disk delays neither serving nor acknowledgements. Thread-safe.
 */
final class LocalEntryCopy implements AutoCloseable {
    /** The files that share one sync of the directory. */
    private static final int BATCH_ENTRIES = 100;

    private static final Backoff RETRY = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(10));
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final EntryNamespace namespace;
    private final Path directory;
    private final EntryFiles files;
    private final EventLog events;
    private final SupervisedTask task;

    /** The newest unwritten value of each key; empty for a deletion. */
    private final Map<String, Optional<SealedEntry>> pending = new ConcurrentHashMap<>();

    /** Written by the thread, read by any. */
    private volatile @Nullable String problem;

    LocalEntryCopy(EntryNamespace namespace, Path directory, TaskSupervisor tasks, EventLog events) {
        this.namespace = namespace;
        this.directory = directory;
        this.events = events;
        files = new EntryFiles(directory, events);
        task = tasks.platformTask(namespace.singular() + "-copy", new Flush());
    }

    /** Returns the entries on the disk. The node can do without them if the store is reachable. */
    Map<String, SealedEntry> open() {
        Map<String, SealedEntry> entries = new HashMap<>();
        try {
            files.readAll().forEach((key, file) -> {
                SealedEntry entry = StoredJson.parse(file.json().getBytes(StandardCharsets.UTF_8), SealedEntry.class);
                if (entry != null) {
                    entries.put(key, entry);
                }
            });
        } catch (IOException e) {
            report(e);
        }

        return entries;
    }

    void put(String key, SealedEntry entry) {
        pending.put(key, Optional.of(entry));
        task.wake();
    }

    void remove(String key) {
        pending.put(key, Optional.empty());
        task.wake();
    }

    /** Returns whether all changes so far are on the disk. */
    boolean isComplete() {
        return pending.isEmpty();
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    private final class Flush implements SupervisedTask.Step {
        @Override
        public Duration run() throws IOException {
            flush();
            return SupervisedTask.UNTIL_WOKEN;
        }

        @Override
        public Backoff backoff() {
            return RETRY;
        }

        @Override
        public void stop() throws IOException {
            flush();
        }
    }

    private void flush() throws IOException {
        try {
            while (!pending.isEmpty()) {
                writeBatch();
                problem = null;
            }
        } catch (IOException e) {
            report(e);
            throw e;
        }
    }

    private void writeBatch() throws IOException {
        Map<String, Optional<SealedEntry>> batch = new HashMap<>();
        pending.entrySet().stream().limit(BATCH_ENTRIES).forEach(each -> batch.put(each.getKey(), each.getValue()));
        Map<String, Entry> written = new HashMap<>();
        Set<String> deleted = new HashSet<>();
        batch.forEach((key, value) -> value.ifPresentOrElse(
                entry -> written.put(key, new Entry(Json.line(entry), null)), () -> deleted.add(key)));
        files.change(written, deleted);
        batch.forEach(pending::remove);
    }

    private void report(IOException failure) {
        String message = "cannot keep a copy of the " + namespace.wording().content() + " in " + directory + ": "
                + ErrorText.of(directory, failure)
                + ". The node serves them, but cannot restart with them while the store is unavailable.";
        if (problem == null) {
            events.publish(NodeEvent.Kind.PROBLEM, message);
        }
        problem = message;
    }

    /** Writes what is pending, for a bounded time. */
    @Override
    public void close() {
        task.finish(CLOSE_TIMEOUT);
    }
}
