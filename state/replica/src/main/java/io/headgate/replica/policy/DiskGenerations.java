package io.headgate.replica.policy;

import io.headgate.log.DurableLog;
import io.headgate.log.HardStateValue;
import io.headgate.replica.protocol.GenerationReport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The generations of the members' disks, which reveal a member that was restored from an old snapshot. Confined to the
 * replica's thread.
 *
 * <p>Such a member has a consistent log and its usual disk id, but has forgotten its later promises and votes. If it
 * voted again, it and a lagging member could elect a leader that lacks acknowledged writes. Nothing on its own disk
 * shows this, so the others remember it:
 *
 * <ol>
 *   <li>A member increments its generation with the first consensus write of each second, which needs no extra sync.
 *   <li>It reports a generation to its peers once that is durable. A crash therefore never takes a reported one back.
 *   <li>Each peer stores the highest generation that it has seen with its own next increment, and reports it back.
 *   <li>A member that is sent a higher generation than its own has lost writes.
 * </ol>
 *
 * <p>A restarted member ignores the consensus messages of a peer until it has that peer's report ({@code PeerTracker}),
 * so it never forms a quorum with a member that knows better. A peer that has been cut off since the snapshot does not
 * know better, and a snapshot that misses less than a second of writes has the same generation. To cover those cases,
 * each restart would have to wait for all members.
 *
 * <p>The stored value is the member's own generation (8 bytes), followed by the id (2) and generation (8) of each peer.
 * Earlier releases preserve it without reading it.
 */
public final class DiskGenerations {
    private static final int PEER_BYTES = Short.BYTES + Long.BYTES;

    /** Further peers are remembered only until a restart. */
    private static final int MAX_STORED_PEERS = (DurableLog.MOST_HARD_STATE_BYTES - Long.BYTES) / PEER_BYTES;

    private final Map<Long, Long> peers = new TreeMap<>();

    /** The last generation written to the log, and the last one that is durable. Neither decreases. */
    private long written;

    private long durable;

    /** The argument of {@link #skipTo}, which the next generation exceeds. */
    private long forgiven;

    /** @param stored the value in the log; null if it has none */
    public DiskGenerations(@Nullable HardStateValue stored) {
        switch (stored) {
            case null -> {}
            // Any lower guess could be below a reported generation, and would cost an intact member its vote.
            case HardStateValue.Faulty() -> written = GenerationReport.MAX_GENERATION;
            case HardStateValue.Intact(var value) -> {
                written = value.getLong();
                while (value.remaining() >= PEER_BYTES) {
                    peers.put((long) Short.toUnsignedInt(value.getShort()), value.getLong());
                }
            }
        }
        durable = written;
    }

    public long written() {
        return written;
    }

    /** Increments this member's generation, and returns the value to store. */
    public ByteBuffer advance() {
        written = Math.min(Math.max(written, forgiven) + 1, GenerationReport.MAX_GENERATION);
        ByteBuffer value = ByteBuffer.allocate(DurableLog.MOST_HARD_STATE_BYTES).putLong(written);
        peers.entrySet().stream()
                .limit(MAX_STORED_PEERS)
                .forEach(peer -> value.putShort(peer.getKey().shortValue()).putLong(peer.getValue()));
        return value.flip();
    }

    /** Records that the log is durable through the write of a generation. */
    public void synced(long generation) {
        durable = Math.max(durable, generation);
    }

    /** Records a peer's report, and returns whether it shows that this member's disk has lost writes. */
    public boolean revealsRollback(long from, GenerationReport report) {
        peers.merge(from, report.ofSender(), Math::max);
        return report.ofRecipient() > Math.max(written, forgiven);
    }

    /** Continues after a generation that the disk has lost, on a member that keeps its vote. */
    public void skipTo(long generation) {
        forgiven = Math.max(forgiven, generation);
    }

    public GenerationReport reportFor(long peer, boolean isOneOfTwoVoters, boolean wantsReply) {
        return new GenerationReport(durable, peers.getOrDefault(peer, 0L), isOneOfTwoVoters, wantsReply);
    }

    /** Forgets the peers that have been removed. Their ids are never reused. */
    public void forgetRemoved(Set<Long> members, long highestId) {
        peers.keySet().removeIf(peer -> peer <= highestId && !members.contains(peer));
    }
}
