package io.headgate.dns.map;

import io.headgate.dns.steering.NetworkKey;
import io.headgate.dns.wire.IpPrefix;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * One node's measurements of the round-trip time to client networks at one moment. Its text form has a header and a
 * line for each network:
 *
 * <pre>
 * headgate-round-trips 1 node1 east 1797555600
 * 192.0.2.0/24 31.5 18211 12
 * </pre>
 *
 * that is: the version, the node, its site and the seconds since 1970; then a network, its weight, microseconds and
 * recent connections.
 *
 * @param node the reporter; a node makes one report a second at most
 * @param samples at most {@value #MAX_NETWORKS}
 */
public record RoundTripReport(String node, String site, long atSeconds, Map<IpPrefix, NetworkSample> samples) {
    /** As many as a node can have; what claims to have more is no report. */
    public static final int MAX_NETWORKS = RoundTripCollector.SLOTS;

    private static final String HEAD = "headgate-round-trips 1 ";

    /** Checks names and size. */
    public RoundTripReport {
        samples = Map.copyOf(samples);
        for (String name : new String[] {node, site}) {
            if (name.isEmpty() || name.chars().anyMatch(c -> c <= ' ')) {
                throw new IllegalArgumentException("name: \"" + name + "\" (expected: text without spaces)");
            }
        }
        for (IpPrefix network : samples.keySet()) {
            if (!NetworkKey.isOne(network)) {
                throw new IllegalArgumentException(
                        "network: " + network + " (expected: /24 or /16 for IPv4, /48 or /32 for IPv6)");
            }
        }
        if (samples.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException(
                    "networks: " + samples.size() + " (expected: at most " + MAX_NETWORKS + ")");
        }
    }

    /** The report as text. */
    public String format() {
        var text = new StringBuilder(HEAD)
                .append(node)
                .append(' ')
                .append(site)
                .append(' ')
                .append(atSeconds)
                .append('\n');
        new TreeMap<>(samples)
                .forEach((network, sample) -> text.append(network)
                        .append(String.format(
                                Locale.ROOT, " %.3g %.0f %.3g\n", sample.weight(), sample.micros(), sample.recent())));
        return text.toString();
    }

    /**
     * Reads a report.
     *
     * @throws IllegalArgumentException naming the line that is wrong
     */
    public static RoundTripReport parse(String text) {
        String[] lines = text.split("\n", MAX_NETWORKS + 2);
        String[] head =
                lines[0].startsWith(HEAD) ? lines[0].substring(HEAD.length()).split(" ", -1) : new String[0];
        if (head.length != 3 || !head[2].matches("[0-9]{1,15}")) {
            throw new IllegalArgumentException("line 1: invalid header (expected: " + HEAD + "NODE SITE SECONDS)");
        }
        var samples = new HashMap<IpPrefix, NetworkSample>();
        for (int line = 1; line < lines.length; line++) {
            if (!lines[line].isEmpty()) {
                read(lines[line], line + 1, samples);
            }
        }
        return new RoundTripReport(head[0], head[1], Long.parseLong(head[2]), samples);
    }

    private static void read(String line, int number, Map<IpPrefix, NetworkSample> samples) {
        String[] fields = line.split(" ", -1);
        try {
            if (fields.length != 4) {
                throw new IllegalArgumentException(fields.length + " fields (expected: 4)");
            }
            var sample = new NetworkSample(
                    Double.parseDouble(fields[1]), Double.parseDouble(fields[2]), Double.parseDouble(fields[3]));
            samples.put(IpPrefix.parse(fields[0]), sample);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
        }
    }
}
