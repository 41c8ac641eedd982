package io.headgate.nftables;

import io.headgate.balance.EndpointHealth;
import io.headgate.base.ErrorText;
import io.headgate.nftables.NftRuleset.Served;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Installs and updates the nftables rules by which the kernel forwards Headgate's listeners: one table per {@link
 * NftFamily}, all with the same name. Thread-safe; every method runs {@code nft} and waits for it.
 *
 * <p>Rules outlive a process that is killed: connections go on, and new ones are forwarded as the last table says. Who
 * comes next under the same name takes over: what is there is replaced in the transaction that installs the first
 * rules.
 */
public final class KernelDataPlane implements AutoCloseable {
    private static final Pattern COUNTER = Pattern.compile("counter (\\S+) \\{\\s*packets (\\d+) bytes (\\d+)");
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private final String name;

    /** What the kernel holds. Guarded by this. */
    private NftRuleset installed = NftRuleset.EMPTY;

    /** Whether what another process left under our name is gone. Guarded by this. */
    private boolean alone;

    /** What {@link #installed} forwards. Guarded by this. */
    private List<KernelListener> listeners = List.of();

    /** What was read of the kernel's counters, by their names. Guarded by this. */
    private final Map<String, Total> totals = new HashMap<>();

    private record Total(long packets, long bytes) {
        static final Total ZERO = new Total(0, 0);

        Total plus(Total other) {
            return new Total(packets + other.packets, bytes + other.bytes);
        }
    }

    /** Everything that connections were translated to, and may be still. Guarded by this. */
    private final TrackedConnections tracked = new TrackedConnections();

    /** Guarded by this. */
    private final UdpFlowEvictor udpClients = new UdpFlowEvictor();

    /**
     * @param name of the tables, the same after a restart and no other node's on this machine: letters, digits and
     *     {@code -}
     */
    public KernelDataPlane(String name) {
        this.name = name;
    }

    /**
     * What an endpoint got.
     *
     * @param packets that were forwarded; where connections are translated only the first of each, so this is the
     *     number of connections
     * @param bytes of these packets
     */
    public record Forwarded(String listener, InetSocketAddress endpoint, long packets, long bytes) {}

    /** What would be installed, for people: without the slots, which are {@value SlotTable#SIZE} for each listener. */
    public static String plan(String name, List<KernelListener> listeners) {
        return rules(listeners, KernelDataPlane::healthy, /* draining= */ false, /* translating= */ false)
                .structure(name);
    }

    /** What would be installed, whole: nft takes it as it is. */
    public static String commands(String name, List<KernelListener> listeners) {
        return rules(listeners, KernelDataPlane::healthy, /* draining= */ false, /* translating= */ false)
                .changeFrom(NftRuleset.EMPTY, name);
    }

    private static List<EndpointHealth> healthy(KernelListener listener) {
        return listener.endpoints().stream().map(_ -> EndpointHealth.HEALTHY).toList();
    }

    private static NftRuleset rules(
            List<KernelListener> listeners,
            Function<KernelListener, List<EndpointHealth>> health,
            boolean draining,
            boolean translating) {
        return NftRuleset.of(
                listeners.stream()
                        .map(listener -> new Served(listener, health.apply(listener), draining))
                        .toList(),
                translating);
    }

    /**
     * Makes these the listeners that the kernel serves, in one transaction. Called again when health changes: then only
     * the slots that move are written. Living connections of {@link ForwardingMode.Translated} stay where they are,
     * whatever changes; UDP clients leave an endpoint that goes down while another one is up.
     *
     * @param health of a listener's endpoints, in its plan's order
     * @throws IOException if it cannot be done, naming what is missing; then nothing has changed. Or if all of it was
     *     done, but that UDP clients left endpoints that are down: the next call tries that again
     */
    public void serve(List<KernelListener> next, Function<KernelListener, List<EndpointHealth>> health)
            throws IOException {
        Map<KernelListener, List<EndpointHealth>> known = new HashMap<>();
        next.forEach(listener -> known.put(listener, health.apply(listener)));
        serve(next, known);
    }

    private synchronized void serve(List<KernelListener> next, Map<KernelListener, List<EndpointHealth>> known)
            throws IOException {
        Function<KernelListener, List<EndpointHealth>> health = listener -> Objects.requireNonNull(known.get(listener));
        if (next.isEmpty() && !alone && !NftCommand.isUsable()) {
            return;
        }
        for (KernelListener listener : next) {
            IpForwardingCheck.require(listener);
            UdpFlowEvictor.require(listener);
        }
        install(next, health, /* draining= */ false);
        next.forEach(tracked::add);
        udpClients.leave(next, health);
    }

    private void install(
            List<KernelListener> next, Function<KernelListener, List<EndpointHealth>> health, boolean draining)
            throws IOException {
        NftRuleset wanted = rules(next, health, draining, installed.families().contains(NftFamily.INET));
        String commands = (alone ? "" : removal()) + wanted.changeFrom(installed, name);
        if (!commands.isEmpty()) {
            NftCommand.apply(commands);
        }
        alone = true;
        installed = wanted;
        listeners = List.copyOf(next);
    }

    /** Commands that remove our tables as far as they are there. */
    private String removal() throws IOException {
        // Names every table; to list tables alone, nft reads all that is in them.
        String there = NftCommand.read("list", "chains");
        var commands = new StringBuilder();
        for (NftFamily family : NftFamily.values()) {
            String table = "table " + family.word() + " " + name;
            if (there.lines().anyMatch(line -> line.startsWith(table + " {"))) {
                commands.append("delete ").append(table).append('\n');
            }
        }
        return commands.toString();
    }

    /** What each endpoint of the listeners in force got since it came into use, or since this process took over. */
    public synchronized List<Forwarded> forwarded() throws IOException {
        // Reading and setting to zero at once: to only list counters, nft reads every slot of every table.
        for (NftFamily family : installed.families()) {
            COUNTER.matcher(NftCommand.read("reset", "counters", "table", family.word(), name))
                    .results()
                    .forEach(found -> totals.merge(
                            found.group(1),
                            new Total(Long.parseLong(found.group(2)), Long.parseLong(found.group(3))),
                            Total::plus));
        }
        Map<String, Total> inUse = new HashMap<>();
        List<Forwarded> forwarded = new ArrayList<>();
        for (KernelListener listener : listeners) {
            for (InetSocketAddress endpoint : new LinkedHashSet<>(listener.endpoints())) {
                String target = NftTableBuilder.target(listener, endpoint);
                Total total = totals.getOrDefault(target, Total.ZERO);
                inUse.put(target, total);
                forwarded.add(new Forwarded(listener.name(), endpoint, total.packets(), total.bytes()));
            }
        }
        totals.clear();
        totals.putAll(inUse);
        return forwarded;
    }

    /**
     * Forwards no new connections, and waits for the others to end. Those of {@link ForwardingMode.Direct} nobody
     * tracks: they have ended when no packet comes any more.
     *
     * @param patience how long at most
     * @return whether all have ended; those that have not end with {@link #close}
     */
    public boolean drain(Duration patience) throws IOException, InterruptedException {
        synchronized (this) {
            install(listeners, KernelDataPlane::healthy, /* draining= */ true);
        }
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            long before = directPackets();
            boolean ended = !anyLiving();
            if (ended && before < 0) {
                return true;
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                return false;
            }
            Thread.sleep(BETWEEN_LOOKS);
            if (ended && directPackets() == before) {
                return true;
            }
        }
    }

    private synchronized boolean anyLiving() throws IOException {
        return tracked.anyLiving();
    }

    /** Packets of all direct listeners so far, or -1 if there is none. */
    private synchronized long directPackets() throws IOException {
        if (!installed.families().contains(NftFamily.NETDEV)) {
            return -1;
        }
        Set<String> direct = new HashSet<>();
        for (KernelListener listener : listeners) {
            if (listener.forwarding() instanceof ForwardingMode.Direct) {
                direct.add(listener.name());
            }
        }
        return forwarded().stream()
                .filter(endpoint -> direct.contains(endpoint.listener()))
                .mapToLong(Forwarded::packets)
                .sum();
    }

    /** Leaves what is installed to another process, which takes it over by its name. */
    public synchronized void leave() {
        installed = NftRuleset.EMPTY;
        listeners = List.of();
        alone = false;
    }

    /**
     * Removes all that was installed.
     *
     * @throws UncheckedIOException if it is still there
     */
    @Override
    public synchronized void close() {
        try {
            String commands = installed.families().isEmpty() ? "" : removal();
            if (!commands.isEmpty()) {
                NftCommand.apply(commands);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "could not remove the nftables table " + name + ": " + ErrorText.of(failed), failed);
        }
        installed = NftRuleset.EMPTY;
        listeners = List.of();
    }
}
