package io.headgate.nftables;

/** The nftables address family of a table, which determines the packets that it sees. */
enum NftFamily {
    /** IPv4 and IPv6, where connections are tracked. */
    INET("inet"),
    /** What a network interface has just received, before anything else looks at it. */
    NETDEV("netdev");

    private final String word;

    NftFamily(String word) {
        this.word = word;
    }

    /** As nftables writes it. */
    String word() {
        return word;
    }
}
