package io.headgate.member.backup;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.base.ErrorText;
import io.headgate.base.Sha256;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.member.backup.BackupSettings.Destination;
import io.headgate.store.BackupWriter;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberInfo;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs a member's {@link BackupSchedule}. Confined to its task, except for {@link #status} and {@link #close}. */
public final class ScheduledBackups implements AutoCloseable {
    static final String NO_QUORUM = "the member cannot reach a quorum, so its data may be stale";

    /** Time for an election after a start, during which a missing quorum is no failure. */
    private static final Duration START_GRACE = Duration.ofSeconds(30);

    private static final Duration START_POLL = Duration.ofMillis(250);

    /** The longest pause, after which a change of the clock or the return of the quorum is noticed. */
    private static final Duration POLL = Duration.ofSeconds(10);

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** Room for the store's log and checkpoints. */
    private static final long RESERVE_BYTES = 256L << 20;

    private final BackupSettings settings;
    private final BackupSource source;
    private final EventLog events;
    private final InstantSource clock;
    private final Instant started;
    private final long clusterId;
    private final BackupScheduleFile file;
    private final SupervisedTask task;

    /** Written by the task, and read by any thread. */
    private volatile BackupSchedule schedule;

    private final AtomicLong failures = new AtomicLong();

    /** The record that this process last wrote to the store. */
    private @Nullable BackupRecord published;

    ScheduledBackups(BackupSettings settings, BackupSource source, EventLog events, InstantSource clock) {
        this.settings = settings;
        this.source = source;
        this.events = events;
        this.clock = clock;
        started = clock.instant();
        clusterId = source.member().status().clusterId();
        file = new BackupScheduleFile(source.workDirectory(), subject(settings, clusterId));
        schedule = file.read().at(started);
        task = new TaskSupervisor().platformTask("backups", this::step);
        if (BackupSchedule.INTERRUPTED.equals(schedule.lastError())) {
            report(BackupSchedule.INTERRUPTED, /* output= */ "");
        }
    }

    /** Starts making backups. The first is made at once, unless an earlier process has made one within the interval. */
    public static ScheduledBackups start(BackupSettings settings, BackupSource source, EventLog events) {
        var backups = new ScheduledBackups(settings, source, events, InstantSource.system());
        backups.task.wake();
        return backups;
    }

    /** A hash, because a command's arguments may contain credentials. */
    private static String subject(BackupSettings settings, long clusterId) {
        String place = switch (settings.destination()) {
            case Destination.Directory directory -> directory.path().toString();
            case Destination.Command command -> command.words().toString();
        };
        return HexFormat.of().formatHex(Sha256.of(clusterId + " " + settings.includesEvents() + " " + place));
    }

    public BackupRow status() {
        BackupSchedule current = schedule;
        return new BackupRow(
                new BackupRecord(
                        source.name(),
                        current.lastVerified(),
                        settings.interval(),
                        settings.kind(),
                        current.lastError()),
                failures.get());
    }

    /** Makes a backup if one is due, and returns the pause before the next step. */
    Duration step() throws InterruptedException {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        schedule = schedule.at(now);
        Duration pause = schedule.untilDue(now, settings.interval());
        if (pause.isZero()) {
            if (hasQuorum()) {
                publish(); // Before an attempt that may take long.
                attempt(now);
                pause = schedule.untilDue(clock.instant(), settings.interval());
            } else if (task.isClosed() || Duration.between(started, now).abs().compareTo(START_GRACE) < 0) {
                return START_POLL;
            } else {
                reportNoQuorum();
                return POLL;
            }
        }
        publish();
        return Collections.min(List.of(pause, POLL));
    }

    /** After a linearizable read, the member's state has every write that was acknowledged before it. */
    private boolean hasQuorum() {
        try (Store store = source.store()) {
            var _ = store.get(BackupRecord.key(source.name()));
            return true;
        } catch (Unavailable _) {
            return false;
        }
    }

    /** Asking again costs nothing, so there is no backoff, and an outage counts as one failure. */
    private void reportNoQuorum() {
        if (!NO_QUORUM.equals(schedule.lastError())) {
            schedule = schedule.withError(NO_QUORUM);
            report(NO_QUORUM, /* output= */ "");
        }
    }

    private void attempt(Instant readAt) throws InterruptedException {
        save(schedule.begun(readAt));
        var upload = new BackupUpload();
        try {
            switch (settings.destination()) {
                case Destination.Directory directory -> keep(directory, readAt);
                case Destination.Command command -> send(command, upload, readAt);
            }
        } catch (IOException | RuntimeException e) {
            if (task.isClosed()) {
                return; // The next process reports it.
            }
            String error = ErrorText.of(e);
            schedule = schedule.failed(clock.instant(), error);
            report(error, upload.output());
        }
        save(schedule);
    }

    private void keep(Destination.Directory destination, Instant readAt) throws IOException, InterruptedException {
        BackupDirectory directory = directory(destination.path());
        BackupName name = write(directory, readAt);
        succeed(name, "saved in " + destination.path());
        try {
            directory.rotate(name, destination.keep());
        } catch (IOException e) {
            String error = "cannot delete an old backup: " + ErrorText.of(e);
            schedule = schedule.withError(error);
            report(error, /* output= */ "");
        }
    }

    private void send(Destination.Command command, BackupUpload upload, Instant readAt)
            throws IOException, InterruptedException {
        BackupDirectory spool = directory(source.workDirectory().resolve("outgoing"));
        if (Files.isDirectory(spool.path())) {
            for (String leftByCrash : spool.files()) {
                BackupUpload.killAbandoned(spool.path().resolve(leftByCrash));
                Files.deleteIfExists(spool.path().resolve(leftByCrash));
            }
        }
        BackupName name = write(spool, readAt);
        Path backup = spool.path().resolve(name.fileName());
        try {
            upload.run(command, backup, task::isClosed);
        } finally {
            Files.deleteIfExists(backup);
        }
        succeed(name, "copied by the command");
    }

    private BackupDirectory directory(Path path) {
        return new BackupDirectory(path, source.storeDirectory(), RESERVE_BYTES);
    }

    private BackupName write(BackupDirectory directory, Instant readAt) throws IOException, InterruptedException {
        try (BackupWriter writer = snapshot()) {
            var name = new BackupName(source.name(), clusterId, readAt, writer.revision());
            directory.add(name, buffer -> {
                if (task.isClosed()) {
                    throw new IOException(BackupSchedule.INTERRUPTED);
                }
                return writer.write(buffer);
            });
            return name;
        }
    }

    private BackupWriter snapshot() throws IOException, InterruptedException {
        CompletableFuture<BackupWriter> pending = settings.includesEvents()
                ? source.withEvents().get()
                : source.member().backup();
        try {
            return pending.get(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(ErrorText.of(e), e);
        } catch (TimeoutException e) {
            var _ = pending.thenAccept(BackupWriter::close);
            throw new IOException("the member did not provide its state in time", e);
        } catch (InterruptedException e) {
            var _ = pending.thenAccept(BackupWriter::close);
            throw e;
        }
    }

    private void succeed(BackupName name, String outcome) {
        schedule = BackupSchedule.verified(name.time());
        events.publish(
                NodeEvent.Kind.STORE,
                "backup " + name.fileName() + " was verified and " + outcome,
                fields(entry("member", source.name()), entry("revision", name.revision())));
    }

    /** Only the log gets a command's output, which may contain credentials. */
    private void report(String error, String output) {
        failures.incrementAndGet();
        events.publish(
                NodeEvent.Kind.PROBLEM,
                "the scheduled backup failed and will be retried: " + error + (output.isEmpty() ? "" : ": " + output),
                fields(entry("member", source.name())));
    }

    /** A failure does not stop the backup: its destination may be the only healthy disk. */
    private void save(BackupSchedule state) {
        try {
            file.write(state);
        } catch (IOException e) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "cannot save the backup schedule, so a restart may cause an early backup: " + ErrorText.of(e));
        }
    }

    /** Writes the record if it has changed, and deletes those of removed members. The next step retries a failure. */
    private void publish() {
        BackupRecord current = status().state();
        if (current.equals(published) || task.isClosed()) {
            return;
        }
        try (Store store = source.store()) {
            List<BackupRecord> stored = BackupRecord.readAll(store);
            if (!stored.contains(current)) {
                current.writeTo(store);
            }
            List<String> members =
                    source.member().members().stream().map(MemberInfo::name).toList();
            for (BackupRecord other : stored) {
                if (!other.member().equals(source.name()) && !members.contains(other.member())) {
                    store.delete(KeyRange.of(BackupRecord.key(other.member())));
                }
            }
            published = current;
        } catch (Unavailable | RefusedException _) {
            // The member reports a missing quorum and a full store itself.
        }
    }

    /** Abandons a backup in progress. It gets time to notice, because an interrupt could hit a read of the store. */
    @Override
    public void close() {
        task.finish(CLOSE_TIMEOUT);
    }
}
