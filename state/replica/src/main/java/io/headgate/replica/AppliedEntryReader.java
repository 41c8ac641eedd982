package io.headgate.replica;

import io.headgate.consensus.LogEntry;
import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the payloads of applied entries back from disk, into the messages for lagging members. Applied entries are kept
 * on disk only ({@link PaxosInput.Evicted}), because until the next checkpoint they would double the heap that each put
 * uses, and few are needed again. Confined to the replica's thread.
 */
final class AppliedEntryReader {
    private final Function<LogEntry, @Nullable LogEntry> disk;

    /** @param disk returns an entry with its kind and payload; null if it cannot be read */
    AppliedEntryReader(Function<LogEntry, @Nullable LogEntry> disk) {
        this.disk = disk;
    }

    /** Returns the message with its evicted payloads loaded, or null if one of them cannot be read. */
    @Nullable
    PaxosMessage fill(PaxosMessage message) {
        if (message instanceof PaxosMessage.Accept it && hasEvicted(it.entries())) {
            List<LogEntry> entries = fill(it.entries(), LogEntry.class);
            return entries == null
                    ? null
                    : new PaxosMessage.Accept(
                            it.ballot(), it.opening(), it.chosenThrough(), it.round(), it.first(), entries);
        }
        if (message instanceof PaxosMessage.Learn it && hasEvicted(it.entries())) {
            List<LogEntry> entries = fill(it.entries(), LogEntry.class);
            return entries == null ? null : new PaxosMessage.Learn(it.ballot(), entries, it.chosenThrough());
        }
        if (message instanceof PaxosMessage.Promise it && hasEvicted(it.votes())) {
            List<Vote> votes = fill(it.votes(), Vote.class);
            return votes == null
                    ? null
                    : new PaxosMessage.Promise(
                            it.ballot(),
                            it.from(),
                            it.next(),
                            it.last(),
                            it.logBallot(),
                            it.opening(),
                            it.chosenThrough(),
                            votes);
        }
        return message;
    }

    private static boolean hasEvicted(List<? extends Vote> votes) {
        for (Vote vote : votes) {
            if (vote instanceof LogEntry entry && entry.payload().isEvicted()) {
                return true;
            }
        }
        return false;
    }

    private <V extends Vote> @Nullable List<V> fill(List<V> votes, Class<V> type) {
        List<V> filled = new ArrayList<>(votes.size());
        for (V vote : votes) {
            if (vote instanceof LogEntry entry && entry.payload().isEvicted()) {
                LogEntry read = disk.apply(entry);
                if (read == null) {
                    return null;
                }
                filled.add(type.cast(read));
            } else {
                filled.add(vote);
            }
        }
        return filled;
    }
}
