package io.headgate.replica.protocol;

import io.headgate.store.Bytes;
import io.headgate.store.Command;
import java.util.List;

/**
 * The content of one log slot: an ordered list of commands that were submitted to one member.
 *
 * <p>Whoever sees its batch neither applied nor refused sends it again, under the same name, to whoever leads then. A
 * member applies a batch only if its name is after that of the last one of that origin: once at most, and never after a
 * later one.
 *
 * @param timeMillis the log's time when the leader proposed this, see {@link io.headgate.store.LogClock}
 */
public record CommandBatch(BatchId name, long timeMillis, List<Content> contents) {
    public CommandBatch {
        contents = List.copyOf(contents);
    }

    /** One thing to apply. */
    public sealed interface Content {
        /** For the store. */
        record ForStore(Command command) implements Content {}

        /**
         * For the event store.
         *
         * @param wallMillis the wall clock of the member that took the command, because the log's time is only logical
         * @param command as {@link io.headgate.events.codec.EventStoreCodec} encodes it
         */
        record ForEvents(long wallMillis, Bytes command) implements Content {
            /** Returns its size in a batch. */
            public int size() {
                return Long.BYTES + command.size();
            }
        }

        /** For the directory: how this member is reached from now on. */
        record ForDirectory(MemberDirectoryEntry entry) implements Content {}

        /** For all members: the format from now on, unless it is held; see {@link ClusterFormats}. */
        record ForFormat(int format) implements Content {}
    }
}
