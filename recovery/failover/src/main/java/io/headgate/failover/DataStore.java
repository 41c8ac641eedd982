package io.headgate.failover;

import io.headgate.telemetry.ReadinessFinding;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A database or other store that is replicated across sites, of which one accepts writes, and the operations that fail
 * it over. Blocking, for virtual threads; thread-safe.
 *
 * <p>Whoever fails over may die at any point, and another process goes on. So each action may be repeated, by whomever:
 * {@link ActionResult#wasDone} says that there was nothing left to do. Actions that decide who writes carry an
 * <em>epoch</em>, a number that grows with each failover; one that is older than the newest seen is refused. An action
 * that does not succeed throws {@link DataStoreException}, which says whether anything may have changed. A thread that
 * is interrupted while it waits gets that exception, too, and keeps its interrupt flag.
 *
 * <p>A planned failover from east to west, and the way back to two sites:
 *
 * {@snippet lang=java :
 * Position last = store.fence("east", 8).position();         // east has stopped, cleanly
 * store.await("west", last, Duration.ofMinutes(1));          // west has all that east ever wrote
 * Position from = store.promote("west", 8).position();       // west takes the writes
 * if (isWrong && !store.hasTakenWrites("west", from)) {      // the last moment to put everything back:
 *     store.fence("west", 9);
 *     store.unfence("east", 9);
 *     store.rejoin("west", "east");
 * } else {
 *     store.rejoin("east", "west");                          // east follows west
 * }
 * }
 */
public interface DataStore extends AutoCloseable {
    /** As people call it. */
    String name();

    /** Where it is, in the order of the specification. */
    List<String> sites();

    /**
     * Whether a site that is cut off surely stops taking writes before another one is promoted. Where it does not, a
     * person has to know that the old site is dead before it is given up.
     */
    boolean isGuarded();

    /** The newest epoch that was seen, 0 before the first: the next failover's has to be greater. */
    long epoch();

    /** Returns the site that Headgate last made the writer; empty if it has not, or has fenced that site since. */
    default Optional<String> lastPromoted() {
        return Optional.empty();
    }

    /** How it stands at a site. A site that cannot be asked is no error but a {@link ReplicationStatus.Role}. */
    ReplicationStatus standing(String site);

    /** What would go wrong, or surprise, if {@code to} took over from {@code from}, the worst first. */
    List<ReadinessFinding> findings(String from, String to);

    /**
     * Returns why a fence or a promotion at a site might be impossible to undo, including what could not be checked.
     * Changes nothing.
     */
    default List<String> undoProblems(String site) {
        return List.of();
    }

    /**
     * Returns why a promotion of a site would fail now; every finding is critical. Does not contact any other site, so
     * a disaster run has time for it. Changes nothing.
     */
    default List<ReadinessFinding> promotionFindings(String site) {
        return List.of();
    }

    /**
     * Ends writes at a site and makes sure that none come back, not even when the site's machine starts anew.
     *
     * @return its position is that of the last write which the site has; null if the site did not stop cleanly or could
     *     not be asked, so that nobody knows what it alone has
     */
    ActionResult fence(String site, long epoch);

    /**
     * Takes a {@link #fence} back: the site takes writes again, as if nothing had happened.
     *
     * @throws DataStoreException if another site takes writes
     */
    ActionResult unfence(String site, long epoch);

    /**
     * Waits until a site has everything up to a position.
     *
     * @throws DataStoreException of kind {@link DataStoreException.Kind#TIME} when patience ends, with what is missing
     */
    ActionResult await(String site, ReplicationPosition position, Duration patience);

    /**
     * Makes a site the one that takes writes.
     *
     * @return its position is where the site's own writes begin: what {@link #hasTakenWrites} asks for
     * @throws DataStoreException if another site is seen to take writes
     */
    ActionResult promote(String site, long epoch);

    /**
     * Points further standbys at a site that has been promoted. A standby that fails is reported, not an error.
     *
     * @return remarks for the report
     */
    default List<String> repointStandbys(String primary) {
        return List.of();
    }

    /**
     * Ends a promotion that may still be in progress, so that the site's role no longer changes by itself.
     *
     * @return {@link ReplicationStatus.Role#STANDBY} if the promotion did not take effect, otherwise the site's role
     */
    default ReplicationStatus.Role settlePromotion(String site, long epoch) {
        return standing(site).role();
    }

    /**
     * Whether a site has taken writes of its own since it was promoted. From then on going back would lose them. A
     * false yes is possible, as the store writes for itself at times; a false no is not. A site that was fenced in the
     * meantime can be asked, too: only then the answer stays as it is.
     *
     * @param since what {@link #promote} gave
     */
    boolean hasTakenWrites(String site, ReplicationPosition since);

    /**
     * Makes a site replicate from the primary again. Writes that only the site has are removed from the data store; the
     * result says where a copy of them is kept, if there is one.
     */
    ActionResult rejoin(String site, String primary);

    /**
     * Returns whether {@link #rejoin} has work to do after a rollback even if the other site is running as a standby,
     * such as restoring settings or repointing further standbys.
     */
    default boolean needsRejoinAfterRollback() {
        return false;
    }

    /** Returns the unresolved address at which applications reach a site's server; empty if it is not known. */
    default Optional<InetSocketAddress> clientAddress(String site) {
        return Optional.empty();
    }

    /** Checks the state after a run. A failed check is a result, not an exception. */
    default List<DataStoreCheck> audit(ExpectedState expected) {
        var roles = new LinkedHashMap<String, ReplicationStatus.Role>();
        sites().forEach(site -> roles.put(site, standing(site).role()));
        return List.of(WriterCheck.of(name(), roles, site -> site, expected, isGuarded()));
    }

    /** What a copy of a site's data would take in a folder of this machine. */
    CopyEstimate estimate(String site, Path folder);

    /**
     * A writable copy of a site's data, served on this machine. The site itself notices a reader, and nothing more. The
     * copy is thrown away when it is closed, and also when this process dies.
     *
     * @param progress told now and then, on some thread; must not wait
     */
    DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress);

    /**
     * Removes copies whose process is gone, which only a crash of the whole machine leaves.
     *
     * @param folder {@link CopyPlacement#folder} of these copies
     * @return what was removed, for people
     */
    List<String> sweep(Path folder);

    /** Ends connections. What was promoted, fenced or copied stays as it is. */
    @Override
    void close();
}
