package io.headgate.failover;

import io.headgate.failover.DataStoreException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Records which site of a data store accepts writes, and the epoch of the failover that decided it. Immutable.
 *
 * <p>In one epoch writes end once and begin once. So a process that was stopped in the middle of a failover, and wakes
 * up when all is over, cannot take anything back.
 *
 * @param epoch the newest that was seen; 0 before the first
 * @param site null: nobody, as one was fenced and none promoted yet; in epoch 0 nobody has decided anything
 * @param since where its writes begin; null where nobody has to know
 */
public record WriterAssignment(
        long epoch, @Nullable String site, @Nullable ReplicationPosition since) {
    static final WriterAssignment UNDECIDED = new WriterAssignment(0, null, null);

    /** After a site was fenced. One that takes no writes leaves the one that does in its place. */
    public WriterAssignment fenced(String from, long next) {
        requireNotOlder(next);
        if (site != null && !site.equals(from)) {
            return new WriterAssignment(next, site, since);
        }
        if (site != null && next == epoch) {
            throw new DataStoreException(
                    Kind.REFUSED,
                    "cannot fence " + from + " in epoch " + epoch + ", in which it was promoted. Start a new run.");
        }
        return new WriterAssignment(next, null, null);
    }

    /** After a site was promoted. One that takes the writes already has taken them since it began to. */
    public WriterAssignment promoted(String to, long next, @Nullable ReplicationPosition from) {
        requireNotOlder(next);
        if (to.equals(site)) {
            return new WriterAssignment(next, to, since == null ? from : since);
        }
        if (site != null && next == epoch) {
            throw new DataStoreException(
                    Kind.REFUSED,
                    site + " was already promoted in epoch " + epoch + ". Start a new run to promote " + to + ".");
        }
        return new WriterAssignment(next, to, from);
    }

    private void requireNotOlder(long next) {
        if (next < 1 || next < epoch) {
            throw new DataStoreException(
                    Kind.REFUSED,
                    "epoch " + next + " has been superseded by a later run (expected: " + Math.max(1, epoch)
                            + " or newer)");
        }
    }
}
