package io.headgate.server.simulation;

import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.SqlWorld.Situation;
import io.headgate.simulation.Environment;
import io.headgate.store.LockCall;
import io.headgate.store.LockEntry;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.LockTable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Polls the lock table of a member while it leads, and checks that the locks of dead nodes expire. */
final class LockMonitor {
    private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
    private static final long TTL_NANOS = LockTable.OWNER_TTL.toNanos();

    /** Covers the drift of the leader's clock, and a dead node's last calls, which may still be in flight. */
    private static final long SLACK_NANOS = Duration.ofSeconds(1).toNanos();

    private final Environment<?> environment;
    private final SimulatedMember member;
    private final SqlWorld world;

    /** The table of the last poll, and its sessions that had been dead for too long to have a call in flight. */
    private @Nullable LockService polled;

    private Set<Integer> longDead = Set.of();

    LockMonitor(Environment<?> environment, SimulatedMember member, SqlWorld world) {
        this.environment = environment;
        this.member = member;
        this.world = world;
    }

    void schedule() {
        var _ = environment.after(POLL_NANOS, "list locks", this::poll);
    }

    private void poll() {
        LockService table = member.lockTable();
        Set<Integer> dead = new TreeSet<>();
        for (LockEntry entry : table == null ? List.<LockEntry>of() : entries(table)) {
            check(entry);
            if (world.nanosSinceDeath(entry.processId()) > TTL_NANOS / 2) {
                dead.add(entry.processId());
            }
        }
        if (table == polled && !dead.containsAll(longDead)) {
            world.reach(Situation.OWNER_EXPIRES, environment);
        }
        polled = table;
        longDead = dead;
        schedule();
    }

    private static List<LockEntry> entries(LockService table) {
        return ((LockReply.Listing) table.call(new LockCall.Inspect(LockCall.MAX_ENTRIES))).entries();
    }

    private void check(LockEntry entry) {
        if (entry.blockers().stream().anyMatch(blocker -> world.nodeOf(blocker) != world.nodeOf(entry.processId()))) {
            world.reach(Situation.WAIT_ACROSS_NODES, environment);
        }
        long ageNanos = Math.min(world.nanosSinceDeath(entry.processId()), world.nanosSinceHealing(environment.self()));
        environment
                .probes()
                .always(ageNanos <= TTL_NANOS + SLACK_NANOS, "the locks of a dead node expire", entry::toString);
    }
}
