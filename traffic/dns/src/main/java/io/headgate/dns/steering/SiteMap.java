package io.headgate.dns.steering;

import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A GeoDNS map: the preferred order of sites for a client, found by the longest prefix of its address. Compiled once
 * and shared by all hosts that use it. Immutable; read by any thread.
 */
public final class SiteMap {
    /** The index of the order for clients in no network. */
    private static final int REST = 0;

    private final PrefixTable table;
    private final List<List<String>> orders;
    private final int size;

    private SiteMap(PrefixTable table, List<List<String>> orders) {
        this.table = table;
        this.orders = orders;
        this.size = networks().size();
    }

    /**
     * Compiles a map.
     *
     * @param prefixes the sites for a network, the best one first
     * @param otherwise the sites for clients in none of these networks
     */
    public static SiteMap of(Map<IpPrefix, List<String>> prefixes, List<String> otherwise) {
        var indexes = new HashMap<List<String>, Integer>();
        var orders = new ArrayList<List<String>>();
        index(otherwise, indexes, orders);
        var values = new HashMap<IpPrefix, Integer>();
        prefixes.forEach((prefix, order) -> values.put(prefix, index(order, indexes, orders)));
        return new SiteMap(PrefixTable.of(values, REST), List.copyOf(orders));
    }

    private static int index(List<String> order, Map<List<String>, Integer> indexes, List<List<String>> orders) {
        return indexes.computeIfAbsent(List.copyOf(order), fresh -> {
            orders.add(fresh);
            return orders.size() - 1;
        });
    }

    /** The sites in the order in which they suit a client; empty if no network holds it. */
    public List<String> orderOf(IpAddress client) {
        return orders.get(
                switch (client) {
                    case IpAddress.V4(int bits) -> table.value4(table.find4(bits));
                    case IpAddress.V6(long high, long low) -> table.value6(table.find6(high, low));
                });
    }

    /** The widest network around a client in which all have the same order. */
    public IpPrefix networkOf(IpAddress client) {
        return IpPrefix.around(
                client,
                switch (client) {
                    case IpAddress.V4(int bits) -> table.scope4(table.find4(bits), bits);
                    case IpAddress.V6(long high, long low) -> table.scope6(table.find6(high, low), high, low);
                });
    }

    /**
     * The networks that have an order of their own, by address; none within another, neighbours with the same order
     * joined.
     */
    public SequencedMap<IpPrefix, List<String>> networks() {
        SequencedMap<IpPrefix, List<String>> networks = new LinkedHashMap<>();
        table.forEach((network, value) -> {
            if (value != REST) {
                networks.put(network, orders.get(value));
            }
        });
        return networks;
    }

    /** How many {@link #networks} there are. */
    public int size() {
        return size;
    }

    /** {@code 3 orders of sites}. */
    @Override
    public String toString() {
        return orders.size() + (orders.size() == 1 ? " site order" : " site orders");
    }

    public PrefixTable table() {
        return table;
    }

    /** The distinct orders; the table's values are indexes into it. */
    public List<List<String>> orders() {
        return orders;
    }
}
