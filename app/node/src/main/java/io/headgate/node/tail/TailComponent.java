package io.headgate.node.tail;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.AdminRole;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.node.status.TailRow;
import io.headgate.node.tables.NodeTables;
import io.headgate.store.Store;
import io.headgate.systables.PeerDocument;
import io.headgate.systables.SystemTableDefinition;
import io.headgate.systables.tail.TailLimits;
import io.headgate.systables.tail.TailUpdate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the request tail, which it creates at the first poll. Thread-safe. */
public final class TailComponent implements NodeComponent {
    private final NodeContext context;
    private final NodeTables tables;

    /** Null before the first poll. Written under this object's monitor. */
    private volatile @Nullable FleetTail tail;

    public TailComponent(NodeContext context, NodeTables tables) {
        this.context = context;
        this.tables = tables;
    }

    private synchronized FleetTail open() {
        FleetTail opened = tail;
        if (opened == null) {
            opened = new FleetTail(
                    tables.self(),
                    context.proxy()::watchRequests,
                    context.proxy()::snapshot,
                    tables.peerClient(),
                    lostNodes(),
                    context.events());
            tail = opened;
        }
        return opened;
    }

    /** Reads in the background, so that a tail never waits for the store. */
    private Supplier<CompletionStage<List<String>>> lostNodes() {
        Store store = tables.store();
        if (store == null) {
            return () -> CompletableFuture.completedFuture(List.of());
        }
        Executor reads = context.tasks().executor("tail-lost-nodes");
        return () -> CompletableFuture.supplyAsync(
                () -> NodeRegistry.absent(store).stream()
                        .filter(entry -> entry.state() == NodeRegistry.State.LOST)
                        .map(NodeRegistry.Entry::node)
                        .toList(),
                reads);
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        Parameter limit = Parameter.optional(
                "limit",
                Form.NUMBER,
                "The most requests to return, 1 to " + TailLimits.POLL_REQUESTS + " (default: the maximum).");
        return List.of(
                AdminRoute.get(
                        "/v1/tail",
                        AdminRole.ADMIN,
                        "Start or continue a tail, and return the requests of all nodes since its previous poll",
                        TailUpdate.class,
                        request -> Answer.json(200, open().poll(request)),
                        Parameter.required(
                                "id", Form.TEXT, "Any text that distinguishes this tail from the caller's others."),
                        Parameter.optional(
                                "host", Form.TEXT, "A configured host, or the one that the client requested."),
                        Parameter.optional("route", Form.TEXT, "The name of a route."),
                        Parameter.optional("status", Form.TEXT, "Statuses and classes, such as 404,5xx."),
                        Parameter.optional(
                                "client", Form.TEXT, "Addresses and networks, such as 192.0.2.7,10.0.0.0/8."),
                        Parameter.optional("min-duration", Form.TEXT, "The shortest duration, such as 500ms."),
                        Parameter.optional("pool", Form.TEXT, "The name of a pool."),
                        Parameter.optional("endpoint", Form.TEXT, "The address of an endpoint that got an attempt."),
                        Parameter.optional("cache", Form.TEXT, "Cache statuses, such as miss,bypass."),
                        Parameter.optional("node", Form.TEXT, "The name of a node."),
                        limit,
                        Parameter.optional("last", Form.FLAG, "End the tail with this poll.")),
                AdminRoute.get(
                        "/v1/tail/kept",
                        AdminRole.ADMIN,
                        "Return earlier requests of one of the caller's tails, without continuing it",
                        TailUpdate.class,
                        request -> Answer.json(200, open().kept(request)),
                        Parameter.required("stream", Form.TEXT, "The stream that /v1/tail has returned."),
                        Parameter.required("until", Form.NUMBER, "The number of the last request to return."),
                        limit));
    }

    /** Returns the source from which other nodes poll this one. */
    public SystemTableDefinition captures() {
        return PeerDocument.source(FleetTail.DOCUMENT, request -> open().servePeer(request));
    }

    @Override
    public void maintain() {
        FleetTail opened = tail;
        if (opened != null) {
            opened.expire(System.nanoTime());
        }
    }

    @Override
    public void report(StatusRows status) {
        FleetTail opened = tail;
        status.put(TailRow.RELATION, opened == null ? null : opened.status());
    }

    @Override
    public void close() {
        FleetTail opened = tail;
        if (opened != null) {
            opened.close();
        }
    }
}
