package io.headgate.etcd;

import io.headgate.grpcjson.GrpcPortExchange;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;

/** Read-only paths of the client port. Called on any event loop. */
interface HttpEndpoint {
    boolean knows(String path);

    /** The request methods that these paths accept. etcd accepts only GET for its probes and its version. */
    default List<HttpMethod> methods() {
        return List.of(HttpMethod.GET);
    }

    /** Responds, now or later, to a request for a path that this endpoint {@linkplain #knows knows}. */
    void answer(GrpcPortExchange exchange, QueryStringDecoder query);
}
