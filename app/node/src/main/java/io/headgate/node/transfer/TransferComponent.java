package io.headgate.node.transfer;

import io.headgate.certificates.node.ChallengeServer;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.dns.wire.DnsName;
import io.headgate.node.dns.DnsNode;
import io.headgate.proxy.route.ProxySnapshot;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves zone transfers, once a zone has them, and takes DNS-01 challenges to the DNS server and its secondaries. It
 * follows {@link DnsNode} in the list of components.
 */
public final class TransferComponent implements NodeComponent, ChallengeServer {
    private final NodeContext context;
    private final DnsNode dns;

    /** Written by the configuring thread, read by any. */
    private volatile @Nullable TransferService service;

    /** Whether the node's other process of a handover assigns serials and notifies. */
    private boolean isPassive;

    public TransferComponent(NodeContext context, DnsNode dns) {
        this.context = context;
        this.dns = dns;
        isPassive = context.isSuccessor();
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        DnsConfig config = next.dns();
        boolean isUsed = config != null && config.zones().stream().anyMatch(zone -> zone.transfers() != null);
        if (!isUsed && service == null) {
            return Change.NONE;
        }
        return () -> {
            TransferService running = service;
            if (running == null) {
                running = new TransferService(context, dns, isPassive);
                service = running;
            }
            running.configure(config, snapshot.revision());
        };
    }

    @Override
    public void publishChallenges(Map<DnsName, List<String>> values) {
        dns.publishChallenges(values);
    }

    @Override
    public List<String> secondariesWithout(String challengeValue) {
        TransferService running = service;
        return running == null ? List.of() : running.secondariesWithout(challengeValue);
    }

    @Override
    public void report(StatusRows status) {
        TransferService running = service;
        if (running != null) {
            running.report(status);
        }
    }

    @Override
    public void saveForHandover() {
        setPassive(true);
    }

    @Override
    public void cancelHandover() {
        setPassive(false);
    }

    @Override
    public void takeOver() {
        setPassive(false);
    }

    private void setPassive(boolean next) {
        isPassive = next;
        TransferService running = service;
        if (running != null) {
            running.setPassive(next);
        }
    }

    @Override
    public void close() {
        TransferService running = service;
        if (running != null) {
            running.close();
        }
    }
}
