package io.headgate.node.dnssec;

import io.headgate.admin.AdminRoute;
import io.headgate.base.ErrorText;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.node.dns.DnsNode;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link DnssecService} from the moment that a zone is configured as signed or is found to have keys. It follows
 * {@link DnsNode} in the list of components. Guarded by this object's lock, because an import starts the service on a
 * thread of the admin endpoint; any thread may read the status.
 */
public final class DnssecComponent implements NodeComponent {
    private final NodeContext context;
    private final DnsNode dns;

    /** Null while DNSSEC is unused. Read by any thread. */
    private volatile @Nullable DnssecService service;

    /** Null before the first configuration. */
    private @Nullable Configuration active;

    /** The configuration that is being swapped in; otherwise null. */
    private @Nullable Configuration incoming;

    /** False before this process has taken over, and once it is leaving. */
    private boolean mayLead;

    private boolean isClosed;

    public DnssecComponent(NodeContext context, DnsNode dns) {
        this.context = context;
        this.dns = dns;
        mayLead = !context.isSuccessor();
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) throws IOException {
        DnsConfig zones = next.dns();
        boolean isConfigured = zones != null && zones.zones().stream().anyMatch(zone -> zone.dnssec() != null);
        NodeConfigWatcher nodeFile = context.nodeFile();
        if (isConfigured
                && nodeFile != null
                && !context.isRehearsal()
                && nodeFile.now().sealingKeys() == null) {
            throw new IOException("a zone has dnssec, but " + context.file() + " does not set node.sealing-keys,"
                    + " which encrypts private keys in the store. Run headgate certs sealing-key FILE, copy the file"
                    + " to every node, and set node.sealing-keys: FILE.");
        }
        return new Change() {
            @Override
            public void beforeSwap() throws IOException {
                expect(next, isConfigured);
            }

            @Override
            public void commit() {
                activate(next);
            }

            @Override
            public void abort() {
                restore();
            }
        };
    }

    private synchronized void expect(Configuration next, boolean isConfigured) throws IOException {
        incoming = next;
        if (service != null) {
            service.prepare(next);
        } else if (isConfigured || hasKeysInStore() || (next.dns() != null && hasKeysOnDisk())) {
            var _ = start();
        }
    }

    private synchronized void activate(@Nullable Configuration configuration) {
        incoming = null;
        active = configuration;
        if (service != null) {
            service.configure(configuration);
            service.allowLeading(mayLead && configuration != null);
        }
    }

    private synchronized void restore() {
        activate(active);
    }

    private boolean hasKeysInStore() {
        SharedConfigSource shared = context.shared();
        return shared != null
                && !context.isRehearsal()
                && !shared.dnssecEntries().isEmpty();
    }

    private boolean hasKeysOnDisk() {
        EntryNamespace namespace = EntryNamespace.DNSSEC;
        return Files.exists(context.data().resolve(namespace.directory()))
                || (context.nodeFile() != null && Files.exists(context.data().resolve(namespace.copyDirectory())));
    }

    /** Starts the service unless it runs, and returns once the DNS server has its keys. */
    synchronized DnssecService start() throws IOException {
        if (service != null) {
            return service;
        }
        if (isClosed || (active == null && incoming == null)) {
            throw new IOException("the node has no active configuration");
        }
        var started = new DnssecService(context, dns, active);
        try {
            started.start();
        } catch (IOException | RuntimeException e) {
            started.close();
            throw e;
        }
        service = started;
        if (incoming == null) {
            activate(active);
        } else {
            started.prepare(incoming);
        }
        return started;
    }

    /** Notices keys that another node has created for a zone without the setting in this node's configuration. */
    @Override
    public void maintain() {
        if (service == null && hasKeysInStore()) {
            try {
                var _ = start();
            } catch (IOException e) {
                context.events().publish(NodeEvent.Kind.PROBLEM, "cannot load the DNSSEC keys: " + ErrorText.of(e));
            }
        }
    }

    @Nullable
    DnssecService service() {
        return service;
    }

    @Override
    public void report(StatusRows status) {
        DnssecService running = service;
        if (running != null) {
            running.report(status);
        }
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return DnssecApi.routes(() -> new DnssecRequests(this, context.shared()));
    }

    private synchronized void allowLeading(boolean isAllowed) {
        mayLead = isAllowed;
        if (service != null) {
            service.allowLeading(isAllowed && active != null);
        }
    }

    @Override
    public void saveForHandover() {
        allowLeading(false);
    }

    @Override
    public void cancelHandover() {
        allowLeading(true);
    }

    @Override
    public void takeOver() {
        allowLeading(true);
    }

    @Override
    public void beginDrain() {
        allowLeading(false);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (service != null) {
            service.close();
            service = null;
        }
    }
}
