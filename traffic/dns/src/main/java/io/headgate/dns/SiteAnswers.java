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
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The pre-rendered DNS answers of a {@link SteeredHost} for one address type. Each outcome of the policy is a cell: one
 * for an ordered or full list, one per site for weights, and one per site for the nearest site.
 * Immutable; read by any thread.
 */
final class SiteAnswers {
    /** Octets of an A record, its owner a pointer. */
    private static final int A_OCTETS = 16;

    private static final int AAAA_OCTETS = 28;

    /** The records of each cell, at least one, all of one length. No cell if the answer is an error. */
    private final List<byte[]> cells;

    private final int recordOctets;

    /** The choice for each value of the table, or the only one if there is no table. */
    private final Choice[] choices;

    private final @Nullable PrefixTable table;

    /** A weighted random choice of a cell. */
    private static final class Choice {
        static final Choice FIRST = new Choice(new int[] {1}, /* queries= */ null);

        /** The sum of the weights up to each cell. */
        private final int[] sums;

        /** The only cell with a weight, or -1. */
        private final int only;

        private final @Nullable LongAdder queries;

        Choice(int[] weights, @Nullable LongAdder queries) {
            this.queries = queries;
            int[] weighted = IntStream.range(0, weights.length)
                    .filter(cell -> weights[cell] > 0)
                    .toArray();
            only = weighted.length == 1 ? weighted[0] : -1;
            sums = weights.clone();
            for (int cell = 1; cell < sums.length; cell++) {
                sums[cell] += sums[cell - 1];
            }
        }

        int draw(long random) {
            if (queries != null) {
                queries.increment();
            }
            if (only >= 0) {
                return only;
            }
            long drawn = ((random & 0xFFFF_FFFFL) * sums[sums.length - 1]) >>> 32;
            int cell = 0;
            while (sums[cell] <= drawn) {
                cell++;
            }
            return cell;
        }
    }

    private SiteAnswers(List<byte[]> cells, DnsRecordType type, @Nullable PrefixTable table, Choice... choices) {
        this.cells = List.copyOf(cells);
        recordOctets = type == DnsRecordType.A ? A_OCTETS : AAAA_OCTETS;
        this.table = table;
        this.choices = choices;
    }

    /**
     * Renders them.
     *
     * @param type A or AAAA
     * @param queries the counter for each placement of the host's map; null if responses are not counted
     * @return null if no site of the host has an address of the type
     */
    static @Nullable SiteAnswers of(
            SteeredHost host, SiteStates states, DnsRecordType type, @Nullable List<LongAdder> queries) {
        if (!states.hasAddresses(host, type)) {
            return null;
        }
        List<String> usable = states.usable(host, type);
        if (usable.isEmpty()) {
            return new SiteAnswers(List.of(), type, /* table= */ null);
        }
        return switch (host.policy()) {
            case SteeringPolicy.Failover _ -> ofSite(host, states, type, usable.getFirst());
            case SteeringPolicy.All _ ->
                new SiteAnswers(List.of(cell(host, states, type, usable)), type, /* table= */ null, Choice.FIRST);
            case SteeringPolicy.Weighted(var weights) ->
                new SiteAnswers(
                        cells(host, states, type, usable),
                        type,
                        /* table= */ null,
                        weighted(weights, usable, /* queries= */ null));
            case SteeringPolicy.Nearest(SiteMap map, var _) ->
                new SiteAnswers(cells(host, states, type, usable), type, map.table(), nearest(map, usable, queries));
        };
    }

    /** Renders the answer with one site's addresses; null if it has none of the type. */
    static @Nullable SiteAnswers ofSite(SteeredHost host, SiteStates states, DnsRecordType type, String site) {
        return host.addresses(site, type).isEmpty()
                ? null
                : new SiteAnswers(cells(host, states, type, List.of(site)), type, /* table= */ null, Choice.FIRST);
    }

    private static Choice weighted(Map<String, Integer> weights, List<String> usable, @Nullable LongAdder queries) {
        boolean weightless = usable.stream().allMatch(site -> weights.getOrDefault(site, 0) == 0);
        return new Choice(
                usable.stream()
                        .mapToInt(site -> weightless ? 1 : weights.getOrDefault(site, 0))
                        .toArray(),
                queries);
    }

    private static Choice[] nearest(SiteMap map, List<String> usable, @Nullable List<LongAdder> queries) {
        // Most placements differ only in sites that are not used now.
        record Outcome(
                Map<String, Integer> shares, @Nullable LongAdder queries) {}
        Map<Outcome, Choice> known = new HashMap<>();
        var choices = new Choice[map.placements().size()];
        Arrays.setAll(
                choices,
                i -> known.computeIfAbsent(
                        new Outcome(map.placements().get(i).shares(usable), queries == null ? null : queries.get(i)),
                        outcome -> weighted(outcome.shares, usable, outcome.queries)));
        return choices;
    }

    private static List<byte[]> cells(SteeredHost host, SiteStates states, DnsRecordType type, List<String> sites) {
        return sites.stream()
                .map(site -> cell(host, states, type, List.of(site)))
                .toList();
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

    /** Returns the table from addresses to the values of {@link #draw}; null if the address does not matter. */
    @Nullable
    PrefixTable table() {
        return table;
    }

    /** Returns a cell for a value of the table, or for 0 if there is no table. */
    int draw(int value, long random) {
        return choices[value].draw(random);
    }

    /** Returns the rendered records of each cell, which the caller must not change. */
    List<byte[]> cells() {
        return cells;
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
