package io.headgate.dns;

import io.headgate.dns.steering.PrefixTable;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.zone.AnswerTemplateWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The pre-rendered DNS answers of a {@link SteeredHost} for one address type. Each outcome of the policy is a cell: one
 * for an ordered or full list, one per site for weights, and one per site order of the map for the nearest site.
 * Immutable; read by any thread.
 */
final class SiteAnswers {
    /** Octets of an A record, its owner a pointer. */
    private static final int A_OCTETS = 16;

    private static final int AAAA_OCTETS = 28;

    private static final int[] NOTHING_TO_DRAW = {};

    /** The records of each cell, at least one, all of one length. No cell if the answer is an error. */
    private final List<byte[]> cells;

    private final int recordOctets;

    /** Sums of the weights up to each cell; empty where there is nothing to draw. */
    private final int[] sums;

    private final @Nullable PrefixTable table;

    private SiteAnswers(List<byte[]> cells, DnsRecordType type, int[] sums, @Nullable PrefixTable table) {
        this.cells = List.copyOf(cells);
        recordOctets = type == DnsRecordType.A ? A_OCTETS : AAAA_OCTETS;
        this.sums = sums;
        this.table = table;
    }

    /**
     * Renders them.
     *
     * @param type A or AAAA
     * @return null if no site of the host has an address of the type
     */
    static @Nullable SiteAnswers of(SteeredHost host, SiteStates states, DnsRecordType type) {
        if (!states.hasAddresses(host, type)) {
            return null;
        }
        List<String> usable = states.usable(host, type);
        if (usable.isEmpty()) {
            return new SiteAnswers(List.of(), type, NOTHING_TO_DRAW, null);
        }
        return switch (host.policy()) {
            case SteeringPolicy.Failover _ ->
                new SiteAnswers(List.of(cell(host, states, type, usable.subList(0, 1))), type, NOTHING_TO_DRAW, null);
            case SteeringPolicy.All _ ->
                new SiteAnswers(List.of(cell(host, states, type, usable)), type, NOTHING_TO_DRAW, null);
            case SteeringPolicy.Weighted weighted -> weighted(host, states, type, weighted.weights(), usable);
            case SteeringPolicy.Nearest(SiteMap map, var _) -> nearest(host, states, type, map, usable);
        };
    }

    private static SiteAnswers weighted(
            SteeredHost host,
            SiteStates states,
            DnsRecordType type,
            Map<String, Integer> weights,
            List<String> usable) {
        boolean weightless = usable.stream().allMatch(site -> weights.getOrDefault(site, 0) == 0);
        var cells = new ArrayList<byte[]>();
        var sums = new int[usable.size()];
        int sum = 0;
        for (int i = 0; i < sums.length; i++) {
            String site = usable.get(i);
            sum += weightless ? 1 : weights.getOrDefault(site, 0);
            sums[i] = sum;
            cells.add(cell(host, states, type, List.of(site)));
        }
        return new SiteAnswers(cells, type, sums, null);
    }

    private static SiteAnswers nearest(
            SteeredHost host, SiteStates states, DnsRecordType type, SiteMap map, List<String> usable) {
        var bySite = new HashMap<String, byte[]>();
        var cells = new ArrayList<byte[]>();
        for (List<String> order : map.orders()) {
            String site = order.stream().filter(usable::contains).findFirst().orElse(usable.getFirst());
            cells.add(bySite.computeIfAbsent(site, chosen -> cell(host, states, type, List.of(chosen))));
        }
        return new SiteAnswers(cells, type, NOTHING_TO_DRAW, map.table());
    }

    private static byte[] cell(SteeredHost host, SiteStates states, DnsRecordType type, List<String> sites) {
        var records = new AnswerTemplateWriter(host.name());
        for (String site : sites) {
            for (IpAddress address : states.addresses(host, site, type)) {
                records.own(
                        host.ttlSeconds(),
                        switch (address) {
                            case IpAddress.V4 v4 -> new RecordData.A(v4);
                            case IpAddress.V6 v6 -> new RecordData.Aaaa(v6);
                        });
            }
        }
        return records.body();
    }

    /** Whether nothing is to be answered because no site is up. */
    boolean haveFailed() {
        return cells.isEmpty();
    }

    /** What maps addresses to cells; null where the client's address does not matter. */
    @Nullable
    PrefixTable table() {
        return table;
    }

    /** A cell by the weights. */
    int draw(long random) {
        if (sums.length == 0) {
            return 0;
        }
        long drawn = ((random & 0xFFFF_FFFFL) * sums[sums.length - 1]) >>> 32;
        int cell = 0;
        while (sums[cell] <= drawn) {
            cell++;
        }
        return cell;
    }

    /** Octets of a cell's records, more than 0. */
    int octets(int cell) {
        return cells.get(cell).length;
    }

    int records(int cell) {
        return octets(cell) / recordOctets;
    }

    /** Writes a cell's records, beginning with one of them at random. */
    void write(int cell, long random, byte[] out, int at) {
        byte[] records = cells.get(cell);
        int first = (int) (((random >>> 32) * records(cell)) >>> 32) * recordOctets;
        System.arraycopy(records, first, out, at, records.length - first);
        System.arraycopy(records, 0, out, at + records.length - first, first);
    }
}
