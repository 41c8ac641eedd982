package io.headgate.node.api;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.cache.filter.CacheExplainer;
import io.headgate.component.NodeComponent;
import io.headgate.configuration.compile.ConfigCompileException;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.explain.CacheExplanation;
import io.headgate.configuration.explain.CachedRouteRequest;
import io.headgate.configuration.explain.RequestExplainer;
import io.headgate.configuration.explain.RequestExplanation;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.read.AddressReader;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The admin route that explains how a request would be routed. Thread-safe. */
public final class RoutingApi implements NodeComponent {
    public static final String EXPLAIN = "/http/explain";

    /** From the block for documentation, so that it is in none of the operator's networks. */
    public static final String DEFAULT_CLIENT = "192.0.2.1";

    private record Active(Configuration configuration, ProxySnapshot snapshot) {}

    /** Written by the thread that applies configurations, read by the admin server's. Null before the first. */
    private volatile @Nullable Active active;

    private final Proxy proxy;
    private final Function<CachedRouteRequest, @Nullable CacheExplanation> cache;

    public RoutingApi(Proxy proxy, Function<CachedRouteRequest, @Nullable CacheExplanation> cache) {
        this.cache = cache;
        this.proxy = proxy;
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        return () -> active = new Active(next, snapshot);
    }

    @Override
    public Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) {
        return prepare(next, snapshot);
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return List.of(AdminRoute.get(
                EXPLAIN,
                AdminRole.READ,
                "Explain which route gets a request, without sending it",
                RequestExplanation.class,
                this::explain,
                Parameter.required("url", Form.TEXT, "The request's URL."),
                Parameter.optional("method", Form.TEXT, "Its method (default: GET)."),
                Parameter.optional("headers", Form.TEXT, "Its headers, one per line."),
                Parameter.optional("client", Form.TEXT, "The client's IP address (default: " + DEFAULT_CLIENT + ")."),
                Parameter.optional("listener", Form.TEXT, "The listener (default: by the URL's port and scheme).")));
    }

    private Answer explain(Request request) {
        Active now = Objects.requireNonNull(active);
        try {
            var explainer = new RequestExplainer(now.configuration, now.snapshot, proxy.recordedWriters(), cache);
            return Answer.json(200, explainer.explain(query(request.parameters())));
        } catch (IllegalArgumentException e) {
            throw new Refused(400, String.valueOf(e.getMessage()), List.of());
        }
    }

    /**
     * Explains a request without a node.
     *
     * @param parameters those of the admin route
     * @throws IllegalArgumentException if the request is malformed, or the configuration cannot be served
     */
    public static RequestExplanation explainFile(Configuration configuration, Map<String, String> parameters) {
        try {
            ProxySnapshot snapshot = SnapshotCompiler.compileOffline(configuration);
            return new RequestExplainer(
                            configuration,
                            snapshot,
                            Map.of(),
                            request -> CacheExplainer.explain(request, /* cache= */ null))
                    .explain(query(parameters));
        } catch (Refused e) {
            throw new IllegalArgumentException(
                    e.getMessage() + " (expected: " + String.join(", ", e.expected()) + ")", e);
        } catch (ConfigCompileException e) {
            throw new IllegalArgumentException(ErrorText.of(e), e);
        }
    }

    private static RequestExplainer.Query query(Map<String, String> parameters) {
        String address = parameters.getOrDefault("client", DEFAULT_CLIENT);
        InetAddress client = AddressReader.unbracketed(address);
        if (client == null) {
            throw new Refused(400, "client: " + address, List.of("an IP address"));
        }
        return new RequestExplainer.Query(
                parameters.getOrDefault("method", "GET"),
                parameters.getOrDefault("url", ""),
                parameters
                        .getOrDefault("headers", "")
                        .lines()
                        .filter(line -> !line.isBlank())
                        .toList(),
                client,
                parameters.getOrDefault("listener", ""));
    }
}
