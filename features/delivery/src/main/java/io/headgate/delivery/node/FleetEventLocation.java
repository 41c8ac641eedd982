package io.headgate.delivery.node;

import io.headgate.component.config.EmbeddedMember;
import io.headgate.component.config.NodeFile;
import io.headgate.etcd.RemoteEventStore;
import io.headgate.etcd.auth.MethodRule;
import io.headgate.events.EventStore;
import io.headgate.member.MemberDiscovery;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreMember;
import io.headgate.pki.FileReloader;
import io.headgate.store.MemberInfo;
import io.headgate.store.auth.AuthPrincipal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event store of a fleet. A node calls its own member in process. It uses the network if it has none, while the
 * member has stopped, has no leader or runs in the node's other process, and if its user lacks the permission, which
 * reports that. It then prefers the other members, because in a handover its own stops for an unknown time. Guarded by
 * {@code this}.
 */
final class FleetEventLocation implements EventStoreLocation {
    private final NodeFile node;
    private final @Nullable EmbeddedMember member;
    private final AuthPrincipal principal;
    private final Duration timeout;

    /** As the node's member last listed them. The next two fields follow from them. */
    private List<MemberInfo> members;

    private StoreConnectionSettings access;
    private RemoteEventStore remote;
    /** Null unless the node has no member, and learns of the members with its certificate. */
    private final @Nullable FileReloader<StoreConnectionSettings> enrolled;

    private boolean isClosed;

    /** Blocks for one request if the member runs in the node's other process, which is about to stop it. */
    FleetEventLocation(NodeFile node, @Nullable EmbeddedMember member, Duration timeout) {
        this.node = node;
        this.member = node.usesOwnMember() ? member : null;
        this.timeout = timeout;
        principal = node.store().localPrincipal();
        members = this.member != null && this.member.running() == null
                ? MemberDiscovery.list(node.store(), timeout)
                : List.of();
        access = MemberDiscovery.othersFirst(node.store(), node.name(), members);
        remote = access.connectEvents(timeout);
        try {
            enrolled = node.store().followsMembers() ? node.store().follow(_ -> {}) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized EventStore current() {
        if (enrolled != null && !isClosed) {
            use(enrolled.get());
        }
        StoreMember running = member == null ? null : member.running();
        if (running == null || isClosed) {
            return remote;
        }
        boolean hasLeader = running.member().leader() != 0;
        // A member that has just started may list fewer members than its predecessor did.
        if (hasLeader) {
            follow(running.member().members());
        }
        return (hasLeader || access.endpoints().size() == 1)
                        && MethodRule.NODE.isMetBy(
                                running.member().keyspace().auth().rightsOf(principal))
                ? running.events()
                : remote;
    }

    private void follow(List<MemberInfo> listed) {
        if (listed.equals(members)) {
            return;
        }
        members = listed;
        use(MemberDiscovery.othersFirst(node.store(), node.name(), listed));
    }

    private void use(StoreConnectionSettings changed) {
        if (!changed.endpoints().equals(access.endpoints())) {
            // Its requests in flight have ended by then.
            CompletableFuture.delayedExecutor(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .execute(remote::close);
            access = changed;
            remote = changed.connectEvents(timeout);
        }
    }

    @Override
    public void close() {
        RemoteEventStore last;
        synchronized (this) {
            isClosed = true;
            last = remote;
        }
        if (enrolled != null) {
            enrolled.close();
        }
        last.close();
    }
}
