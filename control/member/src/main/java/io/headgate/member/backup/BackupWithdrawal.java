package io.headgate.member.backup;

import io.headgate.base.Attempt;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Deletes the {@link BackupRecord} and the schedule of a member that no longer makes backups. */
public final class BackupWithdrawal {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private BackupWithdrawal() {}

    /** Returns the task that does so, or null if there is nothing to delete. */
    public static @Nullable SupervisedTask start(BackupSource source) {
        KeyRange key = KeyRange.of(BackupRecord.key(source.name()));
        Path schedule = source.workDirectory().resolve(BackupScheduleFile.NAME);
        // The file covers a record that is still in the log, and the key one that was restored on a new machine.
        if (!Files.exists(schedule) && !isStored(source, key)) {
            return null;
        }
        SupervisedTask task = new TaskSupervisor().task("backup-withdrawal", () -> withdraw(source, key, schedule));
        task.wake();
        return task;
    }

    /** A damaged page must not keep the member from starting. */
    private static boolean isStored(BackupSource source, KeyRange key) {
        return Attempt.at(() -> source.member()
                                .keyspace()
                                .first(key, /* at= */ 0, /* limit= */ 1)
                                .size())
                        instanceof Attempt.Made<Integer>(Integer count)
                && count > 0;
    }

    private static Duration withdraw(BackupSource source, KeyRange key, Path schedule) throws IOException {
        try (Store store = source.store()) {
            store.delete(key);
        } catch (Unavailable _) {
            return RETRY;
        }
        Files.deleteIfExists(schedule);
        return SupervisedTask.UNTIL_WOKEN;
    }
}
