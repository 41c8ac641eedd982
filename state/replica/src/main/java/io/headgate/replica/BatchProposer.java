package io.headgate.replica;

import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.Payload;
import io.headgate.replica.protocol.BatchCodec;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.LogClock;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Gets batches into the log: forwards this member's batches to the leader and, on the leader, proposes local and
 * forwarded batches to Paxos. It resends batches that may have been lost and drops duplicates of those in flight.
 * Exactly-once application does not depend on this; batch ids ensure it.
 *
 * <p>Confined to the replica's thread.
 */
final class BatchProposer {
    private final long self;
    private final PendingBatches own;
    private final RequestTags tags;
    private final MemberEnvironment environment;
    private final Consumer<PaxosInput> consensus;
    private final BiConsumer<Long, PeerMessage> peers;

    /** Of this member's batches, this much may be on its way at once. */
    private final long mostBytes;

    /** Whether a batch waits for one before it to be applied. */
    private boolean isHoldingBack;

    /** Who leads; 0 for nobody. */
    private long leader;

    /** Made anew when this member begins to lead; not asked before. */
    private LogClock clock = new LogClock(0, 0);

    /** The last of this member's batches that went to {@link #leader}. */
    private long sentSequence;

    /** The last batch of each other origin that was proposed since this member leads. */
    private final Map<Long, BatchId> taken = new TreeMap<>();

    /** Batches that the next step of the consensus is to propose, by tag. */
    private final Map<Long, BatchId> proposing = new HashMap<>();

    /**
     * @param mostBytes that may be on their way at once of the batches of this member; one batch may be in any case
     * @param consensus takes inputs
     * @param peers sends a message to a member
     */
    BatchProposer(
            long self,
            PendingBatches own,
            long mostBytes,
            RequestTags tags,
            MemberEnvironment environment,
            Consumer<PaxosInput> consensus,
            BiConsumer<Long, PeerMessage> peers) {
        this.self = self;
        this.own = own;
        this.mostBytes = mostBytes;
        this.tags = tags;
        this.environment = environment;
        this.consensus = consensus;
        this.peers = peers;
    }

    /** Another member leads from now on, or nobody, which is 0. */
    void follow(long next) {
        leader = next;
        sentSequence = 0;
        taken.clear();
    }

    /** This member leads from now on. */
    void lead(LogClock now) {
        follow(self);
        clock = now;
    }

    private boolean leads() {
        return leader == self;
    }

    /** Brings this member's batches that have not been brought, if anybody leads, as far as there is room for them. */
    void bring() {
        isHoldingBack = false;
        if (leader == 0) {
            return;
        }
        long bytes = 0;
        for (PendingBatches.Waiting batch : own.all()) {
            bytes += batch.bytes;
            if (batch.name.sequence() > sentSequence) {
                if (bytes > mostBytes && bytes > batch.bytes) {
                    isHoldingBack = true;
                    return;
                }
                sentSequence = batch.name.sequence();
                batch.isSent = true;
                if (leads()) {
                    propose(batch.name, batch.encoded());
                } else {
                    peers.accept(leader, new PeerMessage.Forward(batch.name, Payload.of(batch.encoded())));
                }
            }
        }
    }

    /** Whether {@link #bring} is to be called again when a batch of this member was applied. */
    boolean isHoldingBack() {
        return isHoldingBack;
    }

    /** What was sent to another member may not have come: it is brought again. */
    void repeat() {
        if (!leads()) {
            sentSequence = 0;
        }
    }

    /** A batch came from the member that made it. */
    void forwarded(long from, BatchId name, Payload contents) {
        BatchId last = taken.get(from);
        if (!leads() || name.origin() != from || (last != null && !name.isAfter(last))) {
            return;
        }
        taken.put(from, name);
        byte[] bytes = new byte[contents.size()];
        contents.buffer().get(bytes);
        propose(name, bytes);
    }

    private void propose(BatchId name, byte[] contents) {
        long tag = tags.next();
        proposing.put(tag, name);
        consensus.accept(new PaxosInput.Propose(
                tag,
                Payload.of(BatchCodec.join(name, clock.millis(environment.nanoTime()), contents)),
                /* asker= */ name.origin()));
    }

    /** The consensus did not take what has this tag. Returns false if it was no batch. */
    boolean refused(long tag) {
        BatchId batch = proposing.get(tag);
        if (batch == null) {
            return false;
        }
        if (batch.origin() == self) {
            sentSequence = Math.min(sentSequence, batch.sequence() - 1);
        } else {
            taken.remove(batch.origin());
        }
        return true;
    }

    /** The step is over: the consensus refuses nothing of it any more. */
    void stepped() {
        proposing.clear();
    }
}
