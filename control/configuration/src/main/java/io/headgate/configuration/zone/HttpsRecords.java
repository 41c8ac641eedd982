package io.headgate.configuration.zone;

import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Generates the HTTPS records (RFC 9460) that announce HTTP/3 for the names that DNS steers. They have no address
 * hints, with which clients would bypass steering and drains. Immutable.
 */
public final class HttpsRecords {
    private static final int HTTPS_PORT = 443;
    private static final int MAX_NAME_OCTETS = 255;

    /** The listeners with HTTP/3 that serve each steered name. */
    private final Map<DnsName, List<ListenerConfig.Http>> listenersByName = new HashMap<>();

    public HttpsRecords(List<ListenerConfig> listeners, List<HostConfig> hosts) {
        for (ListenerConfig listener : listeners) {
            if (!(listener instanceof ListenerConfig.Http http) || !http.http3()) {
                continue;
            }
            for (HostConfig host : hosts) {
                if (host.listeners().contains(http.name()) && !host.routes().isEmpty()) {
                    for (SteeredHost steered : host.steeredNames()) {
                        listenersByName
                                .computeIfAbsent(steered.name(), _ -> new ArrayList<>())
                                .add(http);
                    }
                }
            }
        }
    }

    /** Returns a record for each of these names and each listener with HTTP/3 that serves it. */
    public List<ResourceRecord> of(List<SteeredHost> names) {
        List<ResourceRecord> records = new ArrayList<>();
        for (SteeredHost host : names) {
            for (ListenerConfig.Http listener : listenersByName.getOrDefault(host.name(), List.of())) {
                ResourceRecord record = record(host, listener);
                if (record != null) {
                    records.add(record);
                }
            }
        }
        return records;
    }

    private static @Nullable ResourceRecord record(SteeredHost host, ListenerConfig.Http listener) {
        int port = listener.bind().getPort();
        String alpn = listener.http2() ? "alpn=h3,h2" : "alpn=h3";
        if (port == HTTPS_PORT) {
            return record(host.name(), host, "1 . " + alpn);
        }
        // Clients look up https://NAME:PORT under this prefix (section 9.1). A record at the name itself would send
        // the clients of port 443 to this port, which may be an internal one behind NAT.
        String prefix = "_" + port + "._https.";
        if (host.name().isWildcard() || prefix.length() + host.name().length() > MAX_NAME_OCTETS) {
            return null;
        }
        return record(DnsName.parse(prefix + host.name()), host, "1 " + host.name() + " " + alpn + " port=" + port);
    }

    private static ResourceRecord record(DnsName owner, SteeredHost host, String data) {
        return new ResourceRecord(owner, host.ttlSeconds(), RecordData.parse(DnsRecordType.HTTPS, data));
    }
}
