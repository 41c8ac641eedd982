package io.headgate.events.member;

import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.events.machine.EventStateMachine;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageMiss;
import io.headgate.store.Bytes;
import io.headgate.store.Keyspace;
import org.jspecify.annotations.Nullable;

/** Applies the event store's commands from the log to a member's page file. Called by the applying thread. */
public final class EventApplier {
    private EventApplier() {}

    /**
     * Returns a command's result or its {@link EventStoreRejection}, or null if it has to be repeated on a thread that
     * may block.
     *
     * @throws io.headgate.pages.DamagedPageException if it needs a damaged page; it has no effect then
     */
    public static @Nullable Object apply(
            Keyspace keyspace, long slot, long wallMillis, Bytes encoded, PageAccess access) {
        try {
            EventCommand<?> command = EventStoreCodec.decodeCommand(encoded.buffer());
            return keyspace.applyToExtension(
                    slot,
                    access,
                    pages -> EventStateMachine.apply(pages, command, wallMillis),
                    EventStateMachine::usedBytes);
        } catch (EventStoreRejection rejection) {
            return rejection;
        } catch (PageMiss _) {
            return null;
        }
    }
}
