package io.headgate.member.backup;

import io.headgate.store.BackupWriter;
import io.headgate.store.Member;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The member that is backed up.
 *
 * @param withEvents starts a backup that includes the stored events
 * @param storeDirectory the member's data directory
 * @param nodeDirectory the node's data directory
 * @param timeout of one request to the store
 */
public record BackupSource(
        String name,
        Member member,
        Supplier<CompletableFuture<BackupWriter>> withEvents,
        Path storeDirectory,
        Path nodeDirectory,
        Duration timeout) {
    /** Returns the directory for the schedule, and for a backup while a command copies it. */
    Path workDirectory() {
        return nodeDirectory.resolve("backup-schedule");
    }

    Store store() {
        return new MemberStore(member, timeout);
    }
}
