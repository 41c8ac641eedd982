package io.headgate.member;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.member.MemberEventStore;
import io.headgate.pages.PageSettings;
import io.headgate.replica.MemberIdentity;
import io.headgate.replica.NettyTransport;
import io.headgate.replica.PeerTls;
import io.headgate.replica.ReplicaSettings;
import io.headgate.replica.RunningMember;
import io.headgate.replica.disk.FileDisk;
import io.headgate.store.BackupWriter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The event store of a node that runs from a file: a cluster of one member, which opens no port. Its directory is an
 * ordinary member's, so {@code headgate store restore}, {@code verify} and {@code serve} work on it. Thread-safe.
 */
public final class PrivateMember implements EventStore, AutoCloseable {
    /** Its name in the node's data directory. It does not depend on the configuration's path, which may change. */
    public static final String DIRECTORY = "events";

    /** Events are read soon after they are written, or else once and in order, so a small cache is enough. */
    private static final ReplicaSettings SETTINGS = ReplicaSettings.DEFAULT.withPages(PageSettings.withCache(32 << 20));

    /** Used only if the directory is later served as a store. */
    private static final URI PEER = URI.create("http://127.0.0.1:2380");

    private final Path directory;
    private final EventLoopGroup group;
    private final FileDisk disk;
    private final RunningMember member;
    private final DrainableEventStore store;

    /** The reason why the member has stopped by itself. */
    private final AtomicReference<@Nullable String> failure;

    private PrivateMember(
            Path directory,
            EventLoopGroup group,
            FileDisk disk,
            RunningMember member,
            AtomicReference<@Nullable String> failure) {
        this.directory = directory;
        this.group = group;
        this.disk = disk;
        this.member = member;
        this.failure = failure;
        store = new DrainableEventStore(new MemberEventStore(member));
    }

    /**
     * Locks a directory, and opens or creates the store in it. Blocks.
     *
     * @throws IOException if the directory is unusable, or another process has it
     */
    public static PrivateMember open(Path directory) throws IOException {
        NettyTransport sockets = NettyTransport.best();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("event-store", /* daemon= */ true), sockets.handler());
        EventLoop loop = group.next();
        @Nullable FileDisk disk = null;
        try {
            disk = FileDisk.open(directory, loop);
            var failure = new AtomicReference<@Nullable String>();
            RunningMember member = RunningMember.start(
                            loop,
                            sockets,
                            disk,
                            identity(directory),
                            SETTINGS,
                            () -> PeerTls.NONE,
                            /* peers= */ null,
                            failure::set)
                    .join();
            return new PrivateMember(directory, group, disk, member, failure);
        } catch (IOException | RuntimeException e) {
            StoreMember.end(group, loop, disk, /* peerTls= */ null);

            throw new IOException("cannot open the event store: " + ErrorText.of(e), e);
        }
    }

    private static MemberIdentity identity(Path directory) throws IOException {
        PrivateFiles.restrictToOwner(directory);
        Optional<MemberFile> file = MemberFile.read(directory);
        if (file.isEmpty()) {
            var defaults = new MemberSelector(/* name= */ null, /* cluster= */ null, /* token= */ null);
            ClusterBootstrap founding = defaults.founding(PEER, /* backup= */ "");
            MemberIdentity identity = founding.identity(defaults.nameOrDefault(), List.of());
            MemberFile.of(identity, founding.origin()).write(directory);
            return identity;
        }
        if (!file.get().others().isEmpty()) {
            throw new IOException(directory + " belongs to a cluster of several members. Move it elsewhere.");
        }
        return file.get().identity(List.of());
    }

    @Override
    public <R> CompletableFuture<R> submit(EventCommand<R> command) {
        return store.submit(command);
    }

    @Override
    public <R> CompletableFuture<R> query(EventQuery<R> query) {
        return store.query(query);
    }

    /** Returns the member, for a command that works on a directory without opening ports. */
    public RunningMember member() {
        return member;
    }

    CompletableFuture<BackupWriter> backup(boolean includesEvents) {
        return includesEvents ? member.backupWithEvents() : member.backup();
    }

    /** Returns whether the member has stopped for good, as after a failed sync. */
    public boolean hasFailed() {
        return failure.get() != null;
    }

    /** Returns what is wrong with the store, or null. */
    public @Nullable String problem() {
        if (hasFailed()) {
            return "the event store in " + directory + " has stopped: " + failure.get()
                    + ". Fix the cause, then restart the node.";
        }
        List<String> errors = member.status().errors();
        return errors.isEmpty() ? null : "the event store in " + directory + ": " + String.join("; ", errors);
    }

    /** Waits for the requests in flight, each of which has a timeout, and unlocks the directory. Called once. */
    @Override
    public void close() {
        store.drain().join();
        member.close();
        StoreMember.end(group, group.next(), disk, /* peerTls= */ null);
    }
}
