package io.headgate.fleet.sealed;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a standalone node: a private directory with one file for each entry. A lock on the file {@code lock}
 * is the right to write. Guarded by this.
 *
 * <p>During a handover two processes share the directory. Each appends a byte to the file {@code changes} when it has
 * changed something, and reads the directory again when it finds that file with a size that it does not expect. The
 * file {@code writing} exists while the writer has changes that it has not counted yet.
 */
public final class DirectoryStorage implements UpdatableStorage {
    /** Longer than a handover takes, so the other process is a second node with the same data directory. */
    private static final long LOCKED_OUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final EntryNamespace namespace;
    private final Path directory;
    private final Path changes;
    private final Path writing;
    private final EventLog events;
    private final EntryFiles files;
    private final SupervisedTask poller;

    /** The entries as the listener knows them. */
    private final Map<String, Entry> entries = new HashMap<>();

    private @Nullable Listener listener;

    /** Open until this is closed, because closing any channel to a file ends all locks of the process on it. */
    private @Nullable FileChannel lockFile;

    private @Nullable LockHolder writer;
    private long expectedChanges;
    private long version;

    /** When this process first found the lock taken; null unless its last attempt did. */
    private @Nullable Long lockedOutSinceNanos;

    /** Written under the lock, read by any thread. */
    private volatile @Nullable String problem;

    /** @param directory created by {@link #start} if it does not exist */
    public DirectoryStorage(EntryNamespace namespace, Path directory, EventLog events, TaskSupervisor tasks) {
        this.namespace = namespace;
        this.directory = directory;
        this.events = events;
        changes = directory.resolve("changes");
        writing = directory.resolve("writing");
        files = new EntryFiles(
                directory,
                events,
                namespace.isReplaceable() ? null : namespace.wording().damagedFileAdvice());
        poller = tasks.task(namespace.singular() + "-directory", this::poll);
    }

    @Override
    public synchronized void start(Listener listener) throws IOException {
        this.listener = listener;
        reload();
        poller.wake();
    }

    private Duration poll() throws Exception {
        TaskSupervisor.logged("cannot read " + directory, this::reloadIfChanged).run();
        return POLL_INTERVAL;
    }

    private synchronized void reloadIfChanged() throws IOException {
        if (listener != null && changeCount() != expectedChanges) {
            reload();
        }
    }

    @Override
    public synchronized Optional<Writer> lead() throws IOException {
        requireOpen();
        if (writer == null) {
            writer = tryLock();
        }
        reloadIfChanged();
        return Optional.ofNullable(writer);
    }

    private @Nullable LockHolder tryLock() throws IOException {
        if (lockFile == null || !lockFile.isOpen()) {
            try {
                lockFile = PrivateFiles.open(directory.resolve("lock"), CREATE, WRITE);
            } catch (IOException e) {
                throw unwritable(e);
            }
            problem = null;
        }
        FileLock lock;
        try {
            lock = lockFile.tryLock();
        } catch (OverlappingFileLockException _) {
            lock = null;
        }
        if (lock == null) {
            noteLockedOut();
            return null;
        }
        if (lockedOutSinceNanos != null) {
            lockedOutSinceNanos = null;
            problem = null;
        }
        if (Files.exists(writing)) {
            // The previous writer crashed or failed before it counted its last change.
            expectedChanges = -1;
        }
        return new LockHolder(lock);
    }

    private void noteLockedOut() {
        if (lockedOutSinceNanos == null) {
            lockedOutSinceNanos = System.nanoTime();
        } else if (System.nanoTime() - lockedOutSinceNanos > LOCKED_OUT_NANOS) {
            problem = "another process has locked " + directory + ", so this node "
                    + namespace.wording().noDuty() + ". Give each node its own data directory (headgate run --data).";
        }
    }

    private long changeCount() throws IOException {
        return Files.exists(changes) ? Files.size(changes) : 0;
    }

    private void reload() throws IOException {
        long count = changeCount();
        Map<String, Entry> found = files.readAll();
        Set<String> deleted = new TreeSet<>(entries.keySet());
        deleted.removeIf(key -> found.containsKey(key) || files.isUnusable(key));
        found.entrySet().removeIf(each -> each.getValue().equals(entries.get(each.getKey())));
        deliver(found, deleted);
        requireOpen().stateChanged();
        expectedChanges = count;
    }

    private void change(Map<String, Entry> written, Set<String> deleted) throws IOException {
        written.keySet().forEach(EntryKeys::check);
        Set<String> gone = new TreeSet<>(deleted);
        gone.removeAll(written.keySet());
        try {
            if (writer != null) {
                PrivateFiles.open(writing, CREATE, WRITE).close();
            }
            files.change(written, gone);
            try (FileChannel counter = PrivateFiles.open(changes, CREATE, WRITE, APPEND)) {
                counter.write(ByteBuffer.allocate(1));
            }
            if (writer != null) {
                Files.deleteIfExists(writing);
            }
        } catch (IOException e) {
            expectedChanges = -1;
            throw unwritable(e);
        }
        if (expectedChanges >= 0) {
            expectedChanges++;
        }
        problem = null;
        deliver(written, gone);
    }

    private IOException unwritable(IOException cause) {
        String message = "cannot write to " + directory + ": " + ErrorText.of(directory, cause)
                + ". Check its permissions and free space.";
        if (problem == null) {
            events.publish(NodeEvent.Kind.PROBLEM, message);
        }
        problem = message;
        return new IOException(message, cause);
    }

    private void deliver(Map<String, Entry> written, Set<String> deleted) throws IOException {
        Listener receiver = requireOpen();
        entries.putAll(written);
        deleted.forEach(entries::remove);
        if (!written.isEmpty() || !deleted.isEmpty()) {
            receiver.changed(written, deleted);
        }
    }

    private Listener requireOpen() throws IOException {
        if (listener == null) {
            throw new IOException("the " + namespace.singular() + " storage in " + directory + " is not open");
        }
        return listener;
    }

    @Override
    public synchronized void submit(String key, String json) throws IOException {
        requireOpen();
        change(Map.of(key, new Entry(json, null)), Set.of());
    }

    @Override
    public synchronized boolean replace(String key, @Nullable String expectedJson, Entry entry) throws IOException {
        requireOpen();
        if (writer == null) {
            throw new IOException(problem().orElse("another process writes to " + directory + ". Try again shortly."));
        }
        writer.check();
        reloadIfChanged();
        Entry stored = entries.get(key);
        if (files.isUnreadable(key) || !Objects.equals(expectedJson, stored == null ? null : stored.json())) {
            return false;
        }
        change(Map.of(key, entry), Set.of());
        return true;
    }

    @Override
    public boolean hasSynchronized() {
        return true;
    }

    @Override
    public synchronized void resign() {
        LockHolder last = writer;
        writer = null;
        if (last != null && last.lock.isValid()) {
            release(last.lock::release);
        }
    }

    @Override
    public boolean isUnreadable(String key) {
        return files.isUnreadable(key);
    }

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(problem).or(files::problem);
    }

    @Override
    public synchronized void close() {
        resign();
        listener = null;
        poller.close(Duration.ZERO);
        if (lockFile != null) {
            release(lockFile);
        }
    }

    private void release(Closeable lock) {
        try {
            lock.close();
        } catch (IOException e) {
            events.publish(NodeEvent.Kind.PROBLEM, "cannot unlock " + directory + ": " + ErrorText.of(directory, e));
        }
    }

    private final class LockHolder implements Writer {
        private final FileLock lock;

        LockHolder(FileLock lock) {
            this.lock = lock;
        }

        @Override
        public long write(Map<String, Entry> written, Set<String> deleted) throws IOException {
            synchronized (DirectoryStorage.this) {
                check();
                change(written, deleted);
                return ++version;
            }
        }

        @Override
        public List<String> nodesBehind(long version) {
            return List.of();
        }

        @Override
        public void check() throws IOException {
            if (!lock.isValid()) {
                throw new IOException("this process no longer holds the lock on " + directory);
            }
        }
    }
}
