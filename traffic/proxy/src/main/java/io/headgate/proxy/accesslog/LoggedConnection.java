package io.headgate.proxy.accesslog;

import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.message.RequestOrigin;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The properties of a client's connection that access logs show. */
public interface LoggedConnection {
    /** Returns the origin of the most recently read request. */
    RequestOrigin client();

    InetSocketAddress peer();

    InetSocketAddress local();

    /** Returns the client's certificate chain if the request's host accepts it, or null. */
    @Nullable
    ClientIdentity clientIdentity(RequestHead request);

    /** Returns null without TLS. */
    @Nullable
    SSLSession tlsSession();
}
