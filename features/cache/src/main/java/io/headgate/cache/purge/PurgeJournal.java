package io.headgate.cache.purge;

import io.headgate.base.ErrorText;
import io.headgate.cache.purge.JournalFormat.Step;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies purges to a {@link PurgeLog}, and makes them binding on the node's later processes. Guarded by this; its
 * methods block on the disk.
 *
 * <p>The journal is <i>settled</i> when no other process can serve an entry that this one has purged. Only then may a
 * purge be acknowledged. That holds if the file has every purge, and also if there is no file: the next process then
 * starts a new epoch, in which the disk tier's files are invalid. So a node without a disk tier keeps no file, and a
 * node that cannot write the file deletes it.
 *
 * <p>In a handover, two processes serve and neither is settled:
 *
 * <pre>
 * old   settled | pause() ------------------------------- its cache stops serving |
 * new           | reads the file, serves ---------------------------------------- | takeOver(), settled
 * </pre>
 */
public final class PurgeJournal {
    static final long NO_CANDIDATE = -1;

    /** More than a process can have used without writing them to the file. */
    private static final long SEQUENCES_SKIPPED = 1L << 32;

    /** The file is compacted when it has grown by this much, and by its compacted size. */
    private static final int MIN_GROWTH_BYTES = 256 << 10;

    private final JournalStorage storage;
    private final Consumer<String> problems;
    private final PurgeLog log;

    /** The file as a successor found it; empty after {@link #takeOver}, and in other processes. */
    private byte[] inherited = new byte[0];

    private @Nullable PurgePosition position;

    /** The sequence since which the node serves a candidate that may still be rolled back. */
    private long candidate = NO_CANDIDATE;

    /** The highest revision that this process or an earlier one has served; 0 for none. */
    private long revision;

    /** Null until {@link #keepFile} is called. The file is left alone until then. */
    private @Nullable Boolean keepsFile;

    private boolean isPaused;

    /** Null unless the file has the whole log. */
    private @Nullable JournalFormat file;

    private long compactedBytes;
    private boolean isDeleted;
    private boolean hasReportedFailure;

    /**
     * Restores the log from the file, or starts a new epoch. Writes nothing.
     *
     * @param isSuccessor whether another process owns the file until {@link #takeOver}
     * @param nowMillis the wall clock, which separates the sequences of processes that cannot write the file
     * @param problems receives sentences for the node's log
     */
    public PurgeJournal(JournalStorage storage, boolean isSuccessor, long nowMillis, Consumer<String> problems) {
        this.storage = storage;
        this.problems = problems;
        isPaused = isSuccessor;
        JournalFormat.Content content = read();
        if (content == null) {
            log = new PurgeLog();
            return;
        }
        log = new PurgeLog(content.epoch(), PurgeLog.MAX_MARKS);
        content.steps().forEach(step -> log.apply(step.change()));
        log.apply(PurgeRecord.empty(Math.max(log.sequence() + SEQUENCES_SKIPPED, nowMillis << 20)));
        Step last = content.steps().getLast();
        position = last.position();
        revision = last.revision();
        if (last.candidate() != NO_CANDIDATE) {
            // No process starts with a candidate, and this one cannot know whether it was committed.
            log.add(new Purge.Since(last.candidate()));
        }
    }

    private JournalFormat.@Nullable Content read() {
        try {
            byte[] bytes = storage.read();
            inherited = isPaused ? bytes : inherited;
            return bytes.length == 0 ? null : JournalFormat.read(bytes);
        } catch (IOException e) {
            problems.accept(
                    "cannot read the purge journal " + storage + ": " + ErrorText.of(e) + ". The cache starts empty.");
            return null;
        }
    }

    public PurgeLog log() {
        return log;
    }

    /** Returns the last of the fleet's purges that the log has; null if that is unknown. */
    public synchronized @Nullable PurgePosition position() {
        return position;
    }

    /** Returns whether the purges so far may be acknowledged. */
    public synchronized boolean isSettled() {
        return !isPaused && (file != null || isDeleted);
    }

    /** Returns whether another process shares the node, or has replaced this one. */
    public synchronized boolean isPaused() {
        return isPaused;
    }

    /** Applies purges, and returns {@link #isSettled}. They take effect in this process either way. */
    public synchronized boolean purge(List<Purge> purges) {
        record(log.addAll(purges));
        return isSettled();
    }

    /** Applies the fleet's purges up to a position, and returns {@link #isSettled}. */
    public synchronized boolean advance(List<Purge> purges, PurgePosition reached) {
        position = reached;
        return purge(purges);
    }

    /**
     * Notes that the node is about to serve a candidate, and purges the entries of a previous one. The next process
     * purges those of this one, unless {@link #endCandidate} follows.
     */
    synchronized void beginCandidate() {
        PurgeRecord change = log.addAll(candidate == NO_CANDIDATE ? List.of() : List.of(new Purge.Since(candidate)));
        candidate = change.sequence();
        record(change);
    }

    /** Returns the sequence of {@link #beginCandidate}; null without a candidate. */
    synchronized @Nullable Long candidateSequence() {
        return candidate == NO_CANDIDATE ? null : candidate;
    }

    /** Purges all that was fetched since {@link #beginCandidate}. Does nothing without a candidate. */
    synchronized void purgeCandidate() {
        if (candidate != NO_CANDIDATE) {
            record(log.addAll(List.of(new Purge.Since(candidate))));
        }
    }

    /** Keeps the entries of the candidate that {@link #purgeCandidate} has not purged. */
    synchronized void endCandidate() {
        if (candidate != NO_CANDIDATE) {
            candidate = NO_CANDIDATE;
            record(PurgeRecord.empty(log.sequence()));
        }
    }

    synchronized long revision() {
        return revision;
    }

    /** Notes that entries may stem from a revision, so that a later process can purge them when it is undone. */
    synchronized void served(long number) {
        if (number > revision) {
            revision = number;
            record(PurgeRecord.empty(log.sequence()));
        }
    }

    /** Sets whether the node has a disk tier, which needs the file, and settles the journal. */
    public synchronized void keepFile(boolean hasDiskTier) {
        keepsFile = hasDiskTier;
        file = hasDiskTier ? file : null;
        flush();
    }

    /** Leaves the file to another process, with all purges so far. */
    public synchronized void pause() {
        flush();
        isPaused = true;
    }

    /** Takes the file back after a failed handover. */
    public synchronized void resume() {
        isPaused = false;
        file = null;
        isDeleted = false;
        flush();
    }

    /** Takes the file from the previous process, which no longer serves. */
    public synchronized void takeOver() {
        if (hasFileChanged()) {
            // The previous process has given up the handover, continued alone, and then died.
            log.add(new Purge.All());
        }
        inherited = new byte[0];
        resume();
    }

    private boolean hasFileChanged() {
        try {
            return !Arrays.equals(storage.read(), inherited);
        } catch (IOException _) {
            return true;
        }
    }

    private void record(PurgeRecord change) {
        JournalFormat current = file;
        file = null;
        if (current != null && !isPaused && current.length() < 2 * compactedBytes + MIN_GROWTH_BYTES) {
            try {
                long offset = current.length();
                byte[] record = current.next(new Step(change, candidate, revision, position));
                storage.append(offset, record, current.header());
                file = current;
            } catch (IOException _) {
                // Replacing the file may still work, and reports its failure otherwise.
            }
        }
        flush();
    }

    /** Writes or deletes the file if it is out of date, as it is after a failure or once it has been deleted. */
    public synchronized void flush() {
        if (file != null && storage.isMissing()) {
            file = null;
        }
        if (isPaused || file != null || keepsFile == null) {
            return;
        }
        try {
            if (keepsFile) {
                rewrite();
            } else if (!isDeleted) {
                storage.delete();
                isDeleted = true;
            }
            hasReportedFailure = false;
        } catch (IOException e) {
            abandon(e);
        }
    }

    private void rewrite() throws IOException {
        isDeleted = false;
        var next = new JournalFormat();
        storage.replace(next.begin(log.epoch(), new Step(log.snapshot(), candidate, revision, position)));
        compactedBytes = next.length();
        file = next;
    }

    private void abandon(IOException failure) {
        try {
            storage.delete();
            isDeleted = true;
        } catch (IOException _) {
            isDeleted = false;
        }
        if (!hasReportedFailure) {
            hasReportedFailure = true;
            problems.accept("cannot write the purge journal " + storage + ": " + ErrorText.of(failure) + ". "
                    + (isDeleted
                            ? "Purges take effect, but a restart would empty the disk tier."
                            : "It cannot be deleted either, so this node applies purges but acknowledges none."));
        }
    }
}
