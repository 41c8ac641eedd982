package io.headgate.delivery.node;

import io.headgate.base.ErrorText;
import io.headgate.events.EventStore;
import io.headgate.member.PrivateMember;
import io.headgate.member.PrivateMemberClient;
import io.headgate.member.PrivateMemberSocket;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event store of a node that has no fleet. One process at a time holds it. During a handover the other process uses
 * the holder's socket: first the new one, and after {@link #release} the old one.
 */
final class PrivateEventLocation implements EventStoreLocation {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateEventLocation.class);

    /** Null in a rehearsal, whose store is in a temporary directory. */
    private final @Nullable Path directory;

    private final Duration timeout;

    // Written under this lock, and read by any thread.
    private volatile @Nullable PrivateMember member;
    private volatile @Nullable String openFailure;

    /** Whether the store's holder is this node's other process, rather than an unrelated node. */
    private volatile boolean isHandingOver;

    // Guarded by this.
    private @Nullable PrivateMemberSocket socket;
    private @Nullable Path temporary;

    PrivateEventLocation(@Nullable Path directory, boolean isSuccessor, Duration timeout) {
        this.directory = directory;
        this.timeout = timeout;
        isHandingOver = isSuccessor;
    }

    @Override
    public EventStore current() {
        PrivateMember held = member;
        if (held != null && !held.hasFailed()) {
            return held;
        }
        String problem = problem();
        if (problem != null) {
            throw Unavailable.answer(Unavailable.Reason.DISK, /* definite= */ true, problem);
        }
        if (isHandingOver && directory != null) {
            return new PrivateMemberClient(directory, timeout);
        }
        throw Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the event store is not open");
    }

    @Override
    public synchronized void open() throws IOException {
        if (member != null) {
            return;
        }
        try {
            PrivateMember opened = PrivateMember.open(directory == null ? temporary() : directory);
            member = opened;
            openFailure = null;
            isHandingOver = false;
            if (directory != null) {
                listen(opened, directory);
            }
        } catch (IOException e) {
            openFailure = ErrorText.of(e);
            throw e;
        }
    }

    private Path temporary() throws IOException {
        if (temporary == null) {
            temporary = Files.createTempDirectory("headgate-events-");
        }
        return temporary;
    }

    private void listen(PrivateMember opened, Path in) {
        try {
            socket = new PrivateMemberSocket(opened, in);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot listen on {}. A handover may reject events, and the event store cannot be backed up while"
                            + " the node runs. Use a data directory with a shorter path.",
                    ErrorText.of(e));
        }
    }

    @Override
    public synchronized void release() {
        PrivateMember held = member;
        isHandingOver = true;
        member = null;
        if (socket != null) {
            socket.close();
            socket = null;
        }
        if (held != null) {
            held.close();
        }
    }

    @Override
    public @Nullable String problem() {
        PrivateMember held = member;
        return held == null ? openFailure : held.problem();
    }

    @Override
    public synchronized void close() {
        release();
        if (temporary == null) {
            return;
        }
        try (Stream<Path> files = Files.walk(temporary)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("Could not remove {}: {}", temporary, ErrorText.of(temporary, e));
        }
        temporary = null;
    }
}
