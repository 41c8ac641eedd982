package io.headgate.dns.transfer;

import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Secondary servers that share their credentials, such as those of one DNS provider.
 *
 * @param networks from which they may transfer the zone; empty if the key alone admits them
 * @param key signs their requests and our NOTIFY messages; null if the networks alone admit them
 * @param notified the addresses that get NOTIFY messages
 */
public record SecondaryGroup(
        String name, List<IpPrefix> networks, @Nullable TsigKey key, List<InetSocketAddress> notified) {
    public SecondaryGroup {
        networks = List.copyOf(networks);
        notified = List.copyOf(notified);
        if (networks.isEmpty() && key == null) {
            throw new IllegalArgumentException(name + ": neither networks nor a key (expected: at least one)");
        }
    }

    boolean admits(IpAddress client, @Nullable TsigKey signer) {
        return (key == null || key.equals(signer))
                && (networks.isEmpty() || networks.stream().anyMatch(network -> contains(network, client)));
    }

    private static boolean contains(IpPrefix network, IpAddress client) {
        return network.address().type() == client.type()
                && IpPrefix.around(client, network.length()).equals(network);
    }
}
