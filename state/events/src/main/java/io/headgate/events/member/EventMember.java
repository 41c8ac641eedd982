package io.headgate.events.member;

import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.Member;
import java.util.concurrent.CompletableFuture;

/** A store member that also replicates the event store. Its {@link #backup} has topics and subscriptions only. */
public interface EventMember extends Member {
    /**
     * Puts an encoded command into the log, and completes with the result of {@link EventApplier#apply}.
     *
     * @param appendedEvents the number of events that it publishes
     */
    CompletableFuture<Object> submitEventCommand(Bytes command, int appendedEvents);

    /** Completes if the cluster's format has the event store. A new cluster gets a few seconds to reach it. */
    CompletableFuture<Void> requireEventFormat();

    /** Completes when the applied event store may have changed, and within about a second in any case. */
    CompletableFuture<Void> nextEventChange();

    /** Like {@link #backup}, with the whole event store. */
    CompletableFuture<BackupWriter> backupWithEvents();
}
