package io.headgate.replica.protocol;

import io.headgate.store.Bytes;
import io.headgate.store.Command;
import java.util.List;

/**
 * The content of one log slot: an ordered list of commands that were submitted to one member.
 *
 * <p>The origin resends a batch under the same id to the current leader until it is applied or fails. A member applies
 * a batch only if its id is after that of the origin's last applied batch, so a batch is applied at most once, and
 * never after a later one.
 *
 * @param name the batch's id
 * @param timeMillis the log's time when the leader proposed this, see {@link io.headgate.store.LogClock}
 */
public record CommandBatch(BatchId name, long timeMillis, List<Content> contents) {
    public CommandBatch {
        contents = List.copyOf(contents);
    }

    /** One item of a batch. */
    public sealed interface Content {
        /** A command for the key-value store. */
        record ForStore(Command command) implements Content {}

        /**
         * A command for the event store.
         *
         * @param wallMillis the wall time at the member that received the command, because the log's time is only
         *     logical
         * @param command as {@link io.headgate.events.codec.EventStoreCodec} encodes it
         */
        record ForEvents(long wallMillis, Bytes command) implements Content {
            /** Returns its size in a batch. */
            public int size() {
                return Long.BYTES + command.size();
            }
        }

        /** An update of a member's directory entry. */
        record ForDirectory(MemberDirectoryEntry entry) implements Content {}

        /** An upgrade of the cluster format, ignored while the format is held; see {@link ClusterFormats}. */
        record ForFormat(int format) implements Content {}
    }
}
