package io.headgate.proxy;

import io.headgate.proxy.cgi.CgiUpstream;
import io.headgate.proxy.cgi.ErrorOutputLog;
import io.headgate.proxy.http1.Http1Upstream;
import io.headgate.proxy.http2.Http2UpstreamConnection;
import io.headgate.proxy.upstream.ConnectionFactory;
import io.headgate.proxy.upstream.ExclusiveConnection;
import io.headgate.proxy.upstream.ExclusiveConnections;
import io.headgate.proxy.upstream.MultiplexedConnection;
import io.headgate.proxy.upstream.MultiplexedConnections;
import io.headgate.proxy.worker.ProxyWorker;
import org.jspecify.annotations.Nullable;

/** Creates a worker's HTTP/1, HTTP/2, FastCGI and uwsgi upstream connections. Confined to its event loop. */
public final class HttpConnectionFactory implements ConnectionFactory {
    private final ProxyWorker worker;
    /** Null until the first FastCGI or uwsgi connection. */
    private @Nullable ErrorOutputLog errorLog;

    public HttpConnectionFactory(ProxyWorker worker) {
        this.worker = worker;
    }

    @Override
    public ExclusiveConnection exclusive(ExclusiveConnections upstream) {
        return switch (upstream.pool().protocol()) {
            case HTTP1, HTTP2 -> new Http1Upstream(worker, upstream);
            case FASTCGI, UWSGI -> new CgiUpstream(worker, upstream, errorLog());
        };
    }

    private ErrorOutputLog errorLog() {
        if (errorLog == null) {
            errorLog = worker.shared().get(ErrorOutputLog.class, "cgi", () -> new ErrorOutputLog(worker::publish));
        }
        return errorLog;
    }

    @Override
    public MultiplexedConnection multiplexed(MultiplexedConnections upstream) {
        return new Http2UpstreamConnection(worker, upstream);
    }
}
