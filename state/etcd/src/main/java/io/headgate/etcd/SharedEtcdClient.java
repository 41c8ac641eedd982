package io.headgate.etcd;

import io.headgate.pki.FileReloader;
import io.headgate.store.Unavailable;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The connections to a cluster, shared by any number of {@link EtcdStore}s. They use the same member, and leave a
 * failed one together. Each has its own timeout, watches and leases. Thread-safe.
 */
public final class SharedEtcdClient implements AutoCloseable {
    private static final int DEFAULT_PORT = 2379;

    /** The wait for a new member, before calls go to the new members regardless. */
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(5);

    private volatile String target;
    private final Function<URI, EtcdConnection> connector;
    private final FailoverChannel channel;
    private final AuthenticatedChannel authenticated;

    /** Null for plain text. */
    private final @Nullable FileReloader<SslContext> tlsFiles;

    /** The result of {@link #tlsFiles} when a store was last opened. */
    private final AtomicReference<@Nullable SslContext> lastContext = new AtomicReference<>();

    /**
     * Creates a client, which connects when the first store is opened.
     *
     * @param members the client URLs, such as {@code https://10.0.0.1:2379}; all with the same scheme
     * @param tls null for plain text; the files are reloaded when they change
     * @param login null for none; it takes precedence over the name in a client certificate
     * @throws IOException naming the TLS file that is unusable
     */
    public SharedEtcdClient(List<URI> members, @Nullable EtcdClientTls tls, @Nullable EtcdLogin login)
            throws IOException {
        target = target(members);
        FileReloader<SslContext> files = tls == null ? null : tls.renewed();
        SslContext context = files == null ? null : new ReloadingSslContext(files);
        connector = member -> EtcdConnection.to(
                member.getHost(), member.getPort() < 0 ? DEFAULT_PORT : member.getPort(), context, tls, login);
        try {
            channel = new FailoverChannel(members.stream().map(connector).toList());
        } catch (RuntimeException failed) {
            if (files != null) {
                files.close();
            }
            throw failed;
        }
        tlsFiles = files;
        authenticated = new AuthenticatedChannel(channel, login, tls);
    }

    private static String target(List<URI> members) {
        if (members.isEmpty() || members.stream().anyMatch(member -> member.getHost() == null)) {
            throw new IllegalArgumentException("members: " + members + " (expected: one or more URLs with a host)");
        }
        return members.stream().map(URI::getAuthority).distinct().collect(Collectors.joining(","));
    }

    /** Moves all stores to another list of the same cluster's members. They keep their watches and leases. Blocks. */
    public void useMembers(List<URI> members) {
        String next = target(members);
        if (!next.equals(target)) {
            channel.replace(members.stream().map(connector).toList(), SWITCH_TIMEOUT);
            target = next;
        }
    }

    /**
     * Returns a store once a member responds. Closing it ends only its own watches and leases.
     *
     * @param timeout the limit for this call, and for each request of the store
     * @throws Unavailable if the cluster does not respond, or the login fails
     */
    public EtcdStore open(Duration timeout) {
        return open(timeout, () -> {});
    }

    /** Like {@link #open(Duration)}, with an action that follows the closing of the store. */
    public EtcdStore open(Duration timeout, Runnable onClose) {
        reconnectIfRenewed();
        try {
            if (!channel.selector().awaitMember(timeout)) {
                throw EtcdStore.noResponse(target, timeout, channel.selector().lastFailure());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "interrupted while connecting");
        }
        return new EtcdStore(onClose, authenticated, timeout).loggedIn();
    }

    /** A connection keeps the user of its handshake, so a denied client would never present a corrected certificate. */
    private void reconnectIfRenewed() {
        if (tlsFiles != null) {
            SslContext current = tlsFiles.get();
            SslContext previous = lastContext.getAndSet(current);
            if (previous != null && !previous.equals(current)) {
                channel.reconnect();
            }
        }
    }

    /** Closes the connections. Close the stores first, or their leases remain until they expire. */
    @Override
    public void close() {
        channel.close();
        if (tlsFiles != null) {
            tlsFiles.close();
        }
    }
}
