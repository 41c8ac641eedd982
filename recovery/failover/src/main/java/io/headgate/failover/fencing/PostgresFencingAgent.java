package io.headgate.failover.fencing;

import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.FencingPolicy;
import io.headgate.failover.FencingPolicy.Observation;
import io.headgate.failover.FencingPolicy.Server;
import io.headgate.failover.FencingPolicy.Step;
import io.headgate.failover.FencingPolicy.WritePermit;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.WriterVersion;
import io.headgate.failover.postgres.PostgresControl;
import io.headgate.failover.postgres.PostgresNode;
import io.headgate.failover.stores.DataStores;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs on a PostgreSQL server's machine, and lets the server accept writes only while its site holds a lease in
 * Headgate's store. If the lease cannot be renewed, the agent stops the server before the lease expires; only then can
 * another site be promoted. It also promotes the server when its site is chosen, and restarts it as a primary when a
 * failover is rolled back. Where agents are used, nothing else may start a primary, so the server's service must not
 * start at boot.
 *
 * <p>{@link FencingPolicy} decides; {@link FencingWatchdog} ends the server if this process hangs or dies. What is left
 * is a machine that stops as a whole and goes on after its lease: for the moment until the deadline is looked at, its
 * server takes writes that are lost. Synchronous replication closes that gap, as such writes are never acknowledged.
 *
 * <p>Confined to the thread that runs it.
 */
public final class PostgresFencingAgent {
    /** A lease has this many parts: the server has ended one before the end, and the guard begins that one earlier. */
    private static final int PARTS = 10;

    private static final Duration MOST_PAUSE = Duration.ofSeconds(1);

    private final String name;
    private final String site;
    private final WriterVersionFile seen;
    private final PostgresNode node;
    private final Duration lease;
    private final FailoverLedger epochs;
    private final Consumer<String> says;
    private final PostgresHealthMonitor health;
    private final FencingWatchdog deadline;
    private final long partNanos;

    private @Nullable LeaseHold hold;

    /** The lease that shows drills that this agent is running. */
    private @Nullable LeaseHold registration;

    private long epoch;
    private boolean isPromoted;
    private String lastSaid = "";

    private PostgresFencingAgent(
            String name, String site, PostgresServerSpec server, Duration lease, Store store, Consumer<String> says) {
        this.name = name;
        this.site = site;
        this.seen = new WriterVersionFile(server.data());
        this.node = new PostgresNode(site, server);
        this.lease = lease;
        this.epochs = new FailoverLedger(store, name);
        this.says = says;
        this.partNanos = lease.toNanos() / PARTS;
        this.health = new PostgresHealthMonitor(node, lease, partNanos);
        this.deadline = new FencingWatchdog(node, health, partNanos);
    }

    /**
     * Guards until the thread is interrupted: then a server that takes writes is shut down, and the right given back.
     * If the process is killed instead, the server goes on until the lease ends, and a guard that is started in time
     * carries on without anybody noticing.
     *
     * @param name the data store's
     * @param site whose server this is
     * @param server as this machine has it: {@link CommandHost#here()}, or another user of this machine
     * @param lease the same at all sites, see {@link DataStoreSpec.Postgres}
     * @param store may be away for a time; not closed. Whoever closes it before this returns gives the right back while
     *     the server writes
     * @param says told what happens, for people, a line at a time
     */
    public static void run(
            String name, String site, PostgresServerSpec server, Duration lease, Store store, Consumer<String> says)
            throws InterruptedException {
        DataStores.checkName(name);
        DataStores.checkName(site);
        new PostgresFencingAgent(name, site, server, lease, store, says).guard();
    }

    private void guard() throws InterruptedException {
        long pauseNanos = Math.min(MOST_PAUSE.toNanos(), partNanos);
        try {
            while (true) {
                try {
                    turn();
                } catch (DataStoreException e) {
                    say(String.valueOf(e.getMessage()));
                }
                TimeUnit.NANOSECONDS.sleep(pauseNanos);
            }
        } finally {
            leave();
            health.close();
        }
    }

    private void say(String what) {
        if (!what.equals(lastSaid)) {
            says.accept(what);
            lastSaid = what;
        }
    }

    private void turn() {
        FailoverLedger.Snapshot known = known();
        if (known != null) {
            remember(known.version());
        }
        PostgresControl control = look();
        WritePermit right = right();
        var sight = new Observation(site, control.server(), right, known, isPromoted);
        Step step = FencingPolicy.next(sight, seen.newest(), System.nanoTime(), partNanos);
        switch (step) {
            case WAIT -> {
                // The drill's runner does the same, but may have died since it chose this site.
                if (FencingPolicy.hasFinishedPromotion(sight)) {
                    epochs.endPromotion(site);
                }
            }
            case CLAIM -> claim(sight);
            case LEAD -> lead(control);
            case STOP -> {
                say(site + " is being fenced: shutting down the server");
                node.stop();
                node.setSignal(/* isStandby= */ true);
            }
            case KILL -> {
                say(site + " has no valid write lease: killing the server");
                node.kill();
                release();
            }
            case RELEASE -> {
                if (control.isThere() && !control.hasSignal()) {
                    node.setSignal(/* isStandby= */ true);
                }
                release();
                boolean hasExpired = right != null && right.untilNanos() - System.nanoTime() <= partNanos;
                say(site + " no longer accepts writes" + (hasExpired ? ": its write lease has expired" : ""));
            }
        }
    }

    /** A full disk must not keep the agent from stopping its server, so a failure is only logged. */
    private void remember(WriterVersion version) {
        try {
            seen.observe(version);
            if (version.isOlderThan(seen.newest())) {
                say("the store's writer record is older than one that this agent has seen, so " + site
                        + " will not become the primary. After restoring a backup, run headgate drill writer " + name
                        + " --set SITE.");
            }
        } catch (DataStoreException e) {
            say(String.valueOf(e.getMessage()));
        }
    }

    private PostgresControl look() {
        try {
            return health.look();
        } catch (DataStoreException e) {
            say(String.valueOf(e.getMessage()));
            return PostgresControl.UNKNOWN;
        }
    }

    private FailoverLedger.@Nullable Snapshot known() {
        FailoverLedger.Snapshot known = null;
        try {
            known = epochs.known();
            register();
        } catch (DataStoreException e) {
            say(String.valueOf(e.getMessage()));
        }
        return known;
    }

    /** The registration is gone after an outage of the store, or after a restore from a backup. */
    private void register() {
        if (registration == null || epochs.agent(site) != FailoverLedger.AgentStatus.RUNNING) {
            closeLater(registration);
            registration = epochs.registerAgent(site, lease);
        }
    }

    /** The store may be unreachable, in which case closing waits for a timeout. */
    private static void closeLater(@Nullable LeaseHold held) {
        if (held != null) {
            Thread.ofVirtual().name("headgate-guard-release").start(held::close);
        }
    }

    private @Nullable WritePermit right() {
        LeaseHold held = hold;
        if (held != null) {
            long leftNanos = Math.min(held.leftNanos(), health.leftNanos());
            return new WritePermit(epoch, System.nanoTime() + leftNanos - partNanos, /* isInherited= */ false);
        }
        return deadline.inherited();
    }

    private void claim(Observation sight) {
        FailoverLedger.Snapshot known = sight.known();
        if (known == null) {
            throw new IllegalStateException("claims without having seen the store");
        }
        if (hold == null) {
            boolean mustBeHeld = sight.right() != null && sight.server() == Server.PRIMARY;
            LeaseHold claimed = epochs.claim(site, lease, mustBeHeld);
            if (claimed == null) {
                say(site + " could not acquire the write lease");
                return;
            }
            hold = claimed;
        }
        epoch = known.writer().epoch();
        deadline.follow(epoch, hold);
        say(site + " holds the write lease for epoch " + epoch);
    }

    private void lead(PostgresControl control) {
        LeaseHold held = hold;
        if (held != null) {
            deadline.follow(epoch, held);
        }
        say(site + " is becoming the primary for epoch " + epoch);
        if (control.isRunning()) {
            isPromoted = true;
            deadline.promote();
        } else {
            // What was a standby is promoted in the next turn.
            node.setSignal(control.isStandby());
            node.start();
        }
    }

    private void release() {
        LeaseHold held = hold;
        hold = null;
        isPromoted = false;
        try {
            deadline.clear();
        } finally {
            // A disk that takes no more changes is a reason to fail over: it must not hold the right back.
            closeLater(held);
        }
    }

    /** The store may be closed next, which gives the right back. */
    private void leave() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (right() != null && node.look().server() == Server.PRIMARY) {
                node.stop();
                node.setSignal(/* isStandby= */ true);
            }
        } catch (DataStoreException e) {
            say(String.valueOf(e.getMessage()));
            node.kill();
        } finally {
            closeLater(registration);
            release();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
