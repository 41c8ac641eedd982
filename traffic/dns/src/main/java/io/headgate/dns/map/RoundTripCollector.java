package io.headgate.dns.map;

import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.NetworkKey;
import io.headgate.dns.wire.IpPrefix;
import java.util.HashMap;
import java.util.Map;

/**
 * Collects, from the connections of one node's clients, the round-trip time and the number of connections of each
 * client network. Confined to one thread.
 *
 * <p>A sample counts for the client's /24 or /48 and for three wider networks around it, so that there is an answer
 * where samples are few: see {@link FleetRoundTrips}. What is kept of a network is a weight that halves with time and
 * the mean of the logarithms, which one slow connection does not spoil as it does a mean.
 *
 * <p>Strangers choose from how many networks they come. The table has {@value #SLOTS} places for all of them, in groups
 * of {@value #GROUP}; in a full group the newcomer takes the place of the network of the least weight. Networks that
 * come once and never again drive out one another, not those that many clients use.
 *
 * <p>Cost: 36 octets a place, 2.3 MiB in all; four groups are looked at for a sample.
 */
public final class RoundTripCollector {
    static final int SLOTS = 1 << 16;
    private static final int GROUP = 8;

    /** Longer round trips are of no use to anybody, and shorter ones cannot be told apart. */
    private static final int MAX_MICROS = 10_000_000;

    private static final int MIN_MICROS = 10;

    /** A network of which there is less has no part in a map. */
    private static final double FORGOTTEN = 0.1;

    private final long[] keys = new long[SLOTS];
    private final double[] weights = new double[SLOTS];
    private final double[] logarithms = new double[SLOTS];
    private final double[] recents = new double[SLOTS];
    private final int[] seconds = new int[SLOTS];

    /** Knows nothing yet. */
    public RoundTripCollector() {}

    /**
     * Counts a connection.
     *
     * @param micros the round trip that its handshake took
     * @param connections how many it stands for, 1 or more: not every one has to be measured
     * @param nowSeconds seconds since 1970, the same clock on all nodes
     */
    public void add(ClientAddress client, int micros, int connections, long nowSeconds) {
        double logarithm = Math.log(Math.clamp(micros, MIN_MICROS, MAX_MICROS));
        for (int width = 0; width < NetworkKey.WIDTHS; width++) {
            long key = NetworkKey.of(client, width);
            int slot = slot(key, (int) nowSeconds);
            decay(slot, (int) nowSeconds);
            weights[slot] += 1;
            logarithms[slot] += (logarithm - logarithms[slot]) / weights[slot];
            recents[slot] += connections;
        }
    }

    /** Goes on from what was known before a restart. What is known already is not replaced. */
    public void restore(RoundTripReport before, long nowSeconds) {
        before.samples().forEach((network, sample) -> {
            int slot = slot(NetworkKey.of(network), (int) nowSeconds);
            if (weights[slot] == 0) {
                NetworkSample now = sample.after(nowSeconds - before.atSeconds());
                weights[slot] = now.weight();
                logarithms[slot] = Math.log(now.micros());
                recents[slot] = now.recent();
            }
        });
    }

    /** The place of a network; a new one's is empty. */
    private int slot(long key, int now) {
        int group = (int) (NetworkKey.hash(key) & (SLOTS / GROUP - 1)) * GROUP;
        int lightest = group;
        for (int slot = group; slot < group + GROUP; slot++) {
            if (keys[slot] == key) {
                return slot;
            }
            if (weights[slot] > 0) {
                decay(slot, now);
            }
            if (weights[slot] < weights[lightest]) {
                lightest = slot;
            }
        }
        keys[lightest] = key;
        weights[lightest] = 0;
        logarithms[lightest] = 0;
        recents[lightest] = 0;
        seconds[lightest] = now;
        return lightest;
    }

    private void decay(int slot, int now) {
        int age = now - seconds[slot];
        if (age > 0) {
            weights[slot] *= NetworkSample.left(age, NetworkSample.HALF_LIFE_SECONDS);
            recents[slot] *= NetworkSample.left(age, NetworkSample.RECENT_HALF_LIFE_SECONDS);
            seconds[slot] = now;
        }
    }

    /** What is known now, for others. */
    public Map<IpPrefix, NetworkSample> samples(long nowSeconds) {
        var samples = new HashMap<IpPrefix, NetworkSample>();
        for (int slot = 0; slot < SLOTS; slot++) {
            if (weights[slot] > 0) {
                decay(slot, (int) nowSeconds);
            }
            if (weights[slot] > FORGOTTEN) {
                samples.put(
                        NetworkKey.prefix(keys[slot]),
                        new NetworkSample(weights[slot], Math.exp(logarithms[slot]), recents[slot]));
            }
        }
        return samples;
    }
}
