package io.headgate.proxy.worker;

import io.headgate.http.MatchContext;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A request that is being matched against templates, marks or chances. Valid during one lookup. */
public final class RoutingContext implements MatchContext, RequestDetails {
    private final RequestHead head;
    private final DownstreamConnection connection;
    private final RequestIdentity identity;
    private final String mark;
    private final long randomBits;
    private @Nullable Object shared;

    public RoutingContext(
            RequestHead head, DownstreamConnection connection, RequestIdentity identity, String mark, long randomBits) {
        this.head = head;
        this.connection = connection;
        this.identity = identity;
        this.mark = mark;
        this.randomBits = randomBits;
    }

    @Override
    public RequestHead head() {
        return head;
    }

    @Override
    public String mark() {
        return mark;
    }

    @Override
    public long randomBits() {
        return randomBits;
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> create) {
        T value = shared != null && type.isInstance(shared) ? type.cast(shared) : create.get();
        shared = value;
        return value;
    }

    @Override
    public byte[] address() {
        return origin().address();
    }

    @Override
    public RequestOrigin origin() {
        return connection.client();
    }

    @Override
    public InetSocketAddress peerAddress() {
        return connection.peer();
    }

    @Override
    public InetSocketAddress listenerAddress() {
        return connection.local();
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return connection.tlsSession();
    }

    @Override
    public @Nullable ClientIdentity clientIdentity() {
        return connection.clientIdentity(head);
    }

    @Override
    public String protocol() {
        return identity.protocol();
    }

    @Override
    public String originalTarget() {
        return identity.originalTarget(head);
    }
}
