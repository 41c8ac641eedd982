package io.headgate.etcd;

import io.headgate.gateway.HttpExchange;
import io.netty.handler.codec.http.QueryStringDecoder;

/** Paths of the client port that are requested with GET. Called on any event loop. */
interface HttpEndpoint {
    boolean knows(String path);

    /** Responds, now or later, to a request for a path that this endpoint {@linkplain #knows knows}. */
    void answer(HttpExchange exchange, QueryStringDecoder query);
}
