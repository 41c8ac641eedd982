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
        // The file covers a record that is still in the log, and the key one that was restored on a new machine.
        if (!Files.exists(schedule(source)) && !isStored(source)) {
            return null;
        }
        SupervisedTask task = new TaskSupervisor().task("backup-withdrawal", () -> withdraw(source));
        task.wake();
        return task;
    }

    /** A damaged page must not keep the member from starting. */
    private static boolean isStored(BackupSource source) {
        return Attempt.at(() -> source.member()
                                .keyspace()
                                .first(key(source), /* at= */ 0, /* limit= */ 1)
                                .size())
                        instanceof Attempt.Made<Integer>(Integer count)
                && count > 0;
    }

    static Duration withdraw(BackupSource source) throws IOException {
        try (Store store = source.store()) {
            store.delete(key(source));
        } catch (Unavailable _) {
            return RETRY;
        }
        Files.deleteIfExists(schedule(source));
        return SupervisedTask.UNTIL_WOKEN;
    }

    private static KeyRange key(BackupSource source) {
        return KeyRange.of(BackupRecord.key(source.name()));
    }

    private static Path schedule(BackupSource source) {
        return source.workDirectory().resolve(BackupScheduleFile.NAME);
    }
}
