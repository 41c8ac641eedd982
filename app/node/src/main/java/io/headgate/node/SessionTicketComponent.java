package io.headgate.node;

import io.headgate.base.task.SupervisedTask;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.configuration.model.Configuration;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.fleet.tickets.TicketKeyService;
import io.headgate.fleet.tickets.TicketKeyStatus;
import io.headgate.handover.HandoverClient;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.TcpListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connects the session ticket keys to a node's proxy, its fleet and its handovers. It does nothing until a listener
 * terminates TLS.
 */
final class SessionTicketComponent implements NodeComponent {
    private static final String HANDOVER_NAME = "tickets";
    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(500);

    private final NodeContext context;
    private final InstantSource clock;

    /** Rotates the keys during a drain, which can last for hours, and in which the node calls no {@link #maintain}. */
    private final SupervisedTask drainRotation;

    /** Null until a configuration has had TLS, or the previous process has passed its keys. */
    private volatile @Nullable TicketKeyService service;

    private volatile boolean hasTls;

    /** Guarded by this. */
    private boolean isLeaving;

    SessionTicketComponent(NodeContext context, InstantSource clock) {
        this.context = context;
        this.clock = clock;
        drainRotation = context.tasks().task("ticket-rotation", () -> {
            maintain();
            return DRAIN_INTERVAL;
        });
    }

    private TicketKeyService open() {
        TicketKeyService opened = service;
        if (opened == null) {
            StoreAddress store = context.store();
            opened = new TicketKeyService(
                    clock,
                    context.proxy().sessionTickets()::use,
                    store == null ? null : new TicketKeyService.Fleet(context.name(), store, context.tasks()));
            service = opened;
        }
        return opened;
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        boolean needsKeys = snapshot.listeners().stream().anyMatch(SessionTicketComponent::terminatesTls);
        if (needsKeys) {
            open();
        }
        return () -> {
            hasTls = needsKeys;
            maintain();
        };
    }

    private static boolean terminatesTls(Listener listener) {
        return (listener instanceof HttpListener http && http.tls() != null)
                || (listener instanceof TcpListener tcp && tcp.tls() != null);
    }

    @Override
    public synchronized void maintain() {
        TicketKeyService keys = service;
        if (keys != null) {
            NodeConfigWatcher nodeFile = context.nodeFile();
            keys.rotate();
            keys.shareBy(
                    hasTls && !isLeaving && nodeFile != null ? nodeFile.now().sealingKeys() : null);
        }
    }

    @Override
    public void report(StatusRows status) {
        TicketKeyService keys = service;
        if (keys != null && hasTls) {
            status.put(TicketKeyStatus.RELATION, keys.status());
        }
    }

    @Override
    public void inherit(HandoverClient predecessor) {
        String keys = predecessor.takeKey(HANDOVER_NAME);
        if (keys != null) {
            open().inherit(keys);
        }
    }

    @Override
    public Map<String, String> keysForHandover() {
        TicketKeyService keys = service;
        return keys != null && hasTls ? Map.of(HANDOVER_NAME, keys.encode()) : Map.of();
    }

    /** A process that drains is about to exit, so it must not lead. Its keys still expire. */
    @Override
    public synchronized void beginDrain() {
        isLeaving = true;
        maintain();
        if (service != null) {
            drainRotation.wake();
        }
    }

    @Override
    public void release() {
        beginDrain();
    }

    @Override
    public void close() {
        drainRotation.close();
        TicketKeyService keys = service;
        if (keys != null) {
            keys.close();
        }
    }
}
