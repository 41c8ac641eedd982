package io.headgate.bubble;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats host names and IP addresses, so that one address has one spelling in calls and findings. Stateless. */
final class Hosts {
    private Hosts() {}

    /** Returns a name unchanged, and an address without brackets and in the short form of RFC 5952. */
    static String normalize(String host) {
        InetAddress address = host.indexOf(':') < 0 ? null : literal(host);
        return address == null ? host : text(address);
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. Port 0 means unknown and is left out. */
    static String withPort(String host, int port) {
        String plain = normalize(host);
        return (plain.indexOf(':') < 0 ? plain : "[" + plain + "]") + (port == 0 ? "" : ":" + port);
    }

    /** Parses an IP address, with or without brackets; returns null for a name. */
    static @Nullable InetAddress literal(String host) {
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Formats an address; the first longest run of two or more zero groups becomes {@code ::}. */
    static String text(InetAddress address) {
        List<String> groups = Arrays.asList(address.getHostAddress().split(":", -1));
        int longestStart = 0;
        int longest = 0;
        int run = 0;
        for (int i = 0; i < groups.size(); i++) {
            run = groups.get(i).equals("0") ? run + 1 : 0;
            if (run > longest) {
                longest = run;
                longestStart = i + 1 - run;
            }
        }
        return longest < 2
                ? address.getHostAddress()
                : String.join(":", groups.subList(0, longestStart)) + "::"
                        + String.join(":", groups.subList(longestStart + longest, groups.size()));
    }
}
