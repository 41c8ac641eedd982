package io.headgate.configuration;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the wildcard addresses in {@code dns.bind} with those of this machine, which a shared configuration cannot
 * list. The DNS server needs a socket for each, to respond from the address that was queried. Confined to one thread at
 * a time.
 */
public final class DnsWildcardOverlay implements ConfigOverlay {
    private final @Nullable InetAddress bindAddress;
    private final ConfigOverlay next;

    /** The configuration for which {@link #addresses} were listed. They stay while only the additions change. */
    private @Nullable Configuration listedFor;

    private List<InetAddress> addresses = List.of();

    /** @param bindAddress the only address to use; null or a wildcard stands for those of all interfaces */
    public DnsWildcardOverlay(@Nullable InetAddress bindAddress, ConfigOverlay next) {
        this.bindAddress = bindAddress;
        this.next = next;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Each read lists the addresses again, even if it is equal to the last.
    public Optional<String> apply(Configuration base, Activation activation) {
        DnsConfig dns = base.dns();
        if (dns == null || dns.bind().stream().noneMatch(DnsWildcardOverlay::isWildcard)) {
            return next.apply(base, activation);
        }
        if (base != listedFor) {
            try {
                addresses = bindAddress == null || bindAddress.isAnyLocalAddress()
                        ? interfaceAddresses()
                        : List.of(bindAddress);
            } catch (SocketException e) {
                return Optional.of("dns.bind: cannot list this machine's addresses: " + ErrorText.of(e));
            }
            listedFor = base;
        }
        List<InetSocketAddress> bind =
                dns.bind().stream().flatMap(this::expand).distinct().toList();
        return next.apply(base.withDns(dns.withBind(bind)), activation);
    }

    private Stream<InetSocketAddress> expand(InetSocketAddress bind) {
        return isWildcard(bind)
                ? addresses.stream().map(address -> new InetSocketAddress(address, bind.getPort()))
                : Stream.of(bind);
    }

    private static boolean isWildcard(InetSocketAddress bind) {
        return bind.getAddress().isAnyLocalAddress();
    }

    private static List<InetAddress> interfaceAddresses() throws SocketException {
        List<InetAddress> all = new ArrayList<>();
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
            // Linux cannot bind an IPv6 address until its link is up.
            boolean isUp = each.isUp();
            each.inetAddresses()
                    .filter(address -> !address.isLinkLocalAddress() && (isUp || address instanceof Inet4Address))
                    .forEach(all::add);
        }
        return all;
    }
}
