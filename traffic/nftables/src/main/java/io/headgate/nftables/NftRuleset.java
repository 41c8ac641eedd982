package io.headgate.nftables;

import io.headgate.balance.EndpointHealth;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nftables rules required for a set of listeners. Pure and immutable.
 *
 * <pre>
 *   a packet to 192.0.2.10, port 5432
 *      │  translated: chains prerouting and output, first packets of connections only
 *      ▼  direct: chain of an interface's ingress, all packets
 *   chain listener/pg:  jhash of the client's address mod 65537 = 40112
 *      │  map slots/pg:  40112 : goto to/pg/10.0.1.11_5432
 *      ▼                 none there: refused, as nobody listens on this machine
 *   chain to/pg/10.0.1.11_5432:  count, then rewrite the destination, or send it to the endpoint's link address
 * </pre>
 *
 * <p>The map leads to chains and not to addresses, so that one look-up finds what to count and where to send. Its keys
 * are single slots, not intervals: adjacent slots rarely have one endpoint, and single ones are looked up in constant
 * time.
 */
final class NftRuleset {
    static final NftRuleset EMPTY = new NftRuleset(Map.of());

    private final Map<NftFamily, NftTable> tables;

    private NftRuleset(Map<NftFamily, NftTable> tables) {
        this.tables = tables;
    }

    /**
     * A listener, and what is known of its pool's endpoints, in the plan's order.
     *
     * @param draining new connections are refused, and those that an endpoint has go on
     */
    record Served(KernelListener listener, List<EndpointHealth> health, boolean draining) {
        Served {
            health = List.copyOf(health);
        }
    }

    /**
     * Writes the rules.
     *
     * @param translating whether connections may be living that were translated before: the kernel goes on with them
     *     only while there are chains in which more could be
     */
    static NftRuleset of(List<Served> served, boolean translating) {
        var translated = new NftTableBuilder();
        var direct = new NftTableBuilder();
        boolean anyTranslated = translating;
        boolean anyDirect = false;
        for (Served one : served) {
            switch (one.listener().forwarding()) {
                case ForwardingMode.Translated(var keepsClientAddress) -> {
                    translated.translated(one, keepsClientAddress);
                    anyTranslated = true;
                }
                case ForwardingMode.Direct direction -> {
                    direct.direct(one, direction);
                    anyDirect = true;
                }
            }
        }
        Map<NftFamily, NftTable> tables = new EnumMap<>(NftFamily.class);
        if (anyTranslated) {
            tables.put(NftFamily.INET, translated.withTracking());
        }
        if (anyDirect) {
            tables.put(NftFamily.NETDEV, direct.build());
        }
        return new NftRuleset(tables);
    }

    /** Where there is a table. */
    Set<NftFamily> families() {
        return Collections.unmodifiableSet(tables.keySet());
    }

    /**
     * Commands for nft that make {@code before} this, in one transaction; empty if nothing changes.
     *
     * @param name of our tables
     */
    String changeFrom(NftRuleset before, String name) {
        var text = new StringBuilder();
        for (NftFamily family : NftFamily.values()) {
            NftTable was = before.tables.get(family);
            NftTable is = tables.get(family);
            String where = family.word() + " " + name;
            if (is != null) {
                text.append(is.changeFrom(was == null ? NftTable.EMPTY : was, where));
            } else if (was != null) {
                text.append("delete table ").append(where).append('\n');
            }
        }
        return text.toString();
    }

    /** For people: everything but the elements of maps. */
    String structure(String name) {
        var text = new StringBuilder();
        tables.forEach((family, table) -> text.append(table.declarations(NftTable.EMPTY, family.word() + " " + name)));
        return text.toString();
    }
}
