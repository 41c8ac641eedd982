package io.headgate.replica;

import io.headgate.consensus.Entry;
import io.headgate.consensus.Input;
import io.headgate.consensus.Message;
import io.headgate.consensus.Payload;
import io.headgate.consensus.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Entries that have been applied stand on the disk only ({@link Input.Shelved}): in the heap they would double what
 * each put leaves there until the next checkpoint. Few are needed again, for members that are behind; this puts their
 * commands back into the messages that bring them. Confined to the replica's thread.
 */
final class Shelf {
    private final Function<Entry, @Nullable Payload> disk;

    /** @param disk gives the payload of an entry; null if it cannot be read */
    Shelf(Function<Entry, @Nullable Payload> disk) {
        this.disk = disk;
    }

    /** The message as it can be sent; null if one of its entries cannot be read. */
    @Nullable
    Message fill(Message message) {
        if (message instanceof Message.Accept it && hasShelved(it.entries())) {
            List<Entry> entries = fill(it.entries(), Entry.class);
            return entries == null
                    ? null
                    : new Message.Accept(
                            it.ballot(), it.opening(), it.chosenThrough(), it.round(), it.first(), entries);
        }
        if (message instanceof Message.Learn it && hasShelved(it.entries())) {
            List<Entry> entries = fill(it.entries(), Entry.class);
            return entries == null ? null : new Message.Learn(it.ballot(), entries, it.chosenThrough());
        }
        if (message instanceof Message.Promise it && hasShelved(it.votes())) {
            List<Vote> votes = fill(it.votes(), Vote.class);
            return votes == null
                    ? null
                    : new Message.Promise(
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

    private static boolean hasShelved(List<? extends Vote> votes) {
        for (Vote vote : votes) {
            if (vote instanceof Entry entry && entry.payload().isShelved()) {
                return true;
            }
        }
        return false;
    }

    private <V extends Vote> @Nullable List<V> fill(List<V> votes, Class<V> type) {
        List<V> filled = new ArrayList<>(votes.size());
        for (V vote : votes) {
            if (vote instanceof Entry entry && entry.payload().isShelved()) {
                Payload payload = disk.apply(entry);
                if (payload == null) {
                    return null;
                }
                filled.add(type.cast(new Entry(entry.slot(), entry.ballot(), entry.kind(), payload)));
            } else {
                filled.add(vote);
            }
        }
        return filled;
    }
}
