package io.headgate.proxy.worker;

import io.headgate.http.MatchContext;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A request that is being matched against templates, marks or chances. Valid during one lookup. */
public record RoutingContext(
        RequestHead head, DownstreamConnection connection, RequestIdentity identity, String mark, long randomBits)
        implements MatchContext, RequestDetails {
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
