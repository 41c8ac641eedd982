package io.headgate.fleet.membership;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.balance.EndpointHealth;
import io.headgate.configuration.error.BackgroundSteps;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.fleet.secrets.GossipCipher;
import io.headgate.fleet.secrets.NodeKeyring;
import io.headgate.gossip.CheckerAssignment;
import io.headgate.gossip.Gossip;
import io.headgate.gossip.Gossip.Effect;
import io.headgate.gossip.Gossip.Input;
import io.headgate.gossip.GossipCodec;
import io.headgate.gossip.HealthVotes;
import io.headgate.gossip.Message;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges endpoint health with the other nodes by gossip over a UDP socket. It sends this node's check results, and
 * the majority decides an endpoint's health status. A few nodes check each endpoint; this node also checks those about
 * which it has received nothing. The store supplies only the list of nodes.
 *
 * <p>Guarded by {@link #lock}'s monitor, since the prober's thread asks and this one's own thread hears. Nobody is
 * called under it: what follows from a step goes into {@link #errands}, which are run after it.
 */
public final class HealthGossipNode implements HealthPeers, AutoCloseable {
    /** What is divided anew while this node still checks what others have taken over. */
    private static final long DIVISION_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final String name;
    private final DatagramSocket socket;
    private final NodeKeyring secrets;
    private final Proxy proxy;
    private final EventLog events;
    private final Thread thread;
    private final Object lock = new Object();

    private final DeferredCallbacks errands = new DeferredCallbacks();

    private final Gossip gossip;
    private Map<String, InetSocketAddress> addresses = Map.of();

    /** The nodes by name, as they were last in the store. */
    private Map<String, NodeReport> known = Map.of();

    private final SitePresence sites = new SitePresence();
    private final Consumer<Set<String>> desert;
    private Set<String> deserted = Set.of();

    /** Endpoints that this node checks although others are to. */
    private boolean checksForOthers;

    /** When the checks may be divided for that reason. */
    private long nextDivisionNanos = System.nanoTime() + DIVISION_NANOS;

    private volatile boolean isClosed;

    /**
     * Takes the address and begins.
     *
     * @param secrets that all nodes have
     * @param desert told of the sites none of whose nodes answers, whenever they are others; must not wait
     * @throws IOException if the address cannot be had
     */
    public HealthGossipNode(
            String name,
            InetSocketAddress bind,
            NodeKeyring secrets,
            Proxy proxy,
            Consumer<Set<String>> desert,
            EventLog events)
            throws IOException {
        this.name = name;
        this.proxy = proxy;
        this.desert = desert;
        this.events = events;
        this.secrets = secrets;
        gossip = new Gossip(name, Gossip.incarnation(System.currentTimeMillis(), ThreadLocalRandom.current()));
        try {
            socket = new DatagramSocket(bind);
        } catch (IOException e) {
            throw new IOException(
                    "node.gossip: cannot bind " + BoundAddresses.shown(bind) + ": " + e.getMessage()
                            + ". Use an address of this machine and a free UDP port.",
                    e);
        }
        thread = Thread.ofPlatform().daemon().name("headgate-gossip").start(this::run);
    }

    /**
     * Who the nodes are that say so in the store. One that does not any more stays as long as it answers: when the
     * store was away, they all come back to it one after the other.
     */
    public void nodes(List<NodeReport> reports) {
        // A name may have to be looked up, which takes as long as it likes.
        Map<String, InetSocketAddress> found = addresses(reports);
        synchronized (lock) {
            Map<String, NodeReport> next = new HashMap<>(known);
            next.keySet().retainAll(gossip.present());
            Map<String, InetSocketAddress> nextAddresses = new HashMap<>(addresses);
            nextAddresses.keySet().retainAll(next.keySet());
            reports.stream()
                    .filter(report -> found.containsKey(report.node()))
                    .forEach(report -> next.put(report.node(), report));
            nextAddresses.putAll(found);
            known = next;
            addresses = nextAddresses;
            step(new Input.Nodes(next.keySet()));
            lookAtSites();
        }
        errands.run();
    }

    /** Under the lock. */
    private void lookAtSites() {
        Set<String> now = sites.deserted(known.values(), gossip.present());
        if (!now.equals(deserted)) {
            deserted = now;
            errands.add(() -> desert.accept(now));
        }
    }

    /** The nodes that are heard of, this one included. */
    public List<String> present() {
        synchronized (lock) {
            return List.copyOf(gossip.present());
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What the prober asks.

    private static String subject(Endpoint endpoint) {
        return endpoint.pool() + "/" + endpoint.id();
    }

    private static Endpoint endpoint(String subject) {
        int slash = subject.indexOf('/');
        return new Endpoint(subject.substring(0, slash), subject.substring(slash + 1));
    }

    @Override
    public boolean checks(Endpoint endpoint) {
        synchronized (lock) {
            String subject = subject(endpoint);
            if (CheckerAssignment.include(name, subject, gossip.present())) {
                return true;
            }
            HealthVotes others = gossip.opinion(subject);
            boolean isUnknown = others.othersUp() + others.othersDown() == 0;
            checksForOthers |= isUnknown;
            return isUnknown;
        }
    }

    @Override
    public void checking(Set<Endpoint> endpoints) {
        synchronized (lock) {
            step(new Input.Subjects(
                    endpoints.stream().map(HealthGossipNode::subject).collect(Collectors.toSet())));
        }
        errands.run();
    }

    @Override
    public EndpointHealth found(Endpoint endpoint, EndpointHealth found) {
        EndpointHealth verdict;
        synchronized (lock) {
            step(new Input.Found(subject(endpoint), found == EndpointHealth.HEALTHY));
            verdict = verdict(endpoint);
        }
        errands.run();
        return verdict;
    }

    @Override
    public EndpointHealth verdict(Endpoint endpoint) {
        synchronized (lock) {
            Boolean isUp = gossip.opinion(subject(endpoint)).isUp();
            return isUp == null ? EndpointHealth.PENDING : isUp ? EndpointHealth.HEALTHY : EndpointHealth.UNHEALTHY;
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The others.

    /** Under the lock. */
    private void step(Input input) {
        for (Effect effect : gossip.step(input, System.nanoTime(), ThreadLocalRandom.current())) {
            switch (effect) {
                case Effect.Send(var to, var message) -> {
                    InetSocketAddress address = addresses.get(to);
                    errands.add(() -> send(address, message));
                }
                case Effect.Heard(var subjects) -> {
                    Set<Endpoint> endpoints = subjects.stream()
                            .filter(subject -> subject.indexOf('/') > 0)
                            .map(HealthGossipNode::endpoint)
                            .collect(Collectors.toSet());
                    errands.add(() -> proxy.hearOfHealth(endpoints));
                }
                case Effect.Present(var nodes) -> {
                    errands.add(() -> tell(nodes));
                    lookAtSites();
                    errands.add(proxy::divideHealthChecks);
                }
            }
        }
    }

    private void tell(SortedSet<String> nodes) {
        events.publish(
                NodeEvent.Kind.NODES,
                "health checks are shared by " + String.join(", ", nodes),
                fields(entry("nodes", String.join(",", nodes))));
    }

    private void send(@Nullable InetSocketAddress to, Message message) {
        if (to == null || to.isUnresolved()) {
            return;
        }
        try {
            byte[] sealed = secrets.close(GossipCodec.encode(message));
            socket.send(new DatagramPacket(sealed, sealed.length, to));
        } catch (IOException _) {
            // As if it were lost on the way: it is told again.
        }
    }

    private void run() {
        long nextTickNanos = System.nanoTime();
        var packet = new DatagramPacket(new byte[GossipCipher.MAX_BYTES], GossipCipher.MAX_BYTES);
        while (!isClosed) {
            long nowNanos = System.nanoTime();
            if (nowNanos - nextTickNanos >= 0) {
                nextTickNanos = nowNanos + Gossip.TICK_NANOS;
                BackgroundSteps.run("gossip", () -> tick(nowNanos));
            }
            receive(packet, nextTickNanos - nowNanos);
        }
    }

    private void tick(long nowNanos) {
        synchronized (lock) {
            step(new Input.Tick());
            if (checksForOthers && nowNanos - nextDivisionNanos >= 0) {
                nextDivisionNanos = nowNanos + DIVISION_NANOS;
                checksForOthers = false;
                errands.add(proxy::divideHealthChecks);
            }
        }
        errands.run();
    }

    private void receive(DatagramPacket packet, long patienceNanos) {
        try {
            socket.setSoTimeout((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(patienceNanos)));
            packet.setLength(GossipCipher.MAX_BYTES);
            socket.receive(packet);
            byte[] opened = secrets.open(Arrays.copyOf(packet.getData(), packet.getLength()));
            Message message = GossipCodec.decode(opened);
            BackgroundSteps.run("gossip", () -> take(message));
        } catch (SocketTimeoutException _) {
            // Time for the next tick.
        } catch (IOException | GeneralSecurityException _) {
            // A stranger's, or of another version; or the socket was closed.
        }
    }

    private void take(Message message) {
        synchronized (lock) {
            step(new Input.Received(message));
        }
        errands.run();
    }

    private static Map<String, InetSocketAddress> addresses(Collection<NodeReport> reports) {
        Map<String, InetSocketAddress> addresses = new HashMap<>();
        for (NodeReport report : reports) {
            String gossip = report.gossip();
            if (gossip != null) {
                int colon = gossip.lastIndexOf(':');
                addresses.put(
                        report.node(),
                        new InetSocketAddress(
                                gossip.substring(0, colon).replaceAll("[\\[\\]]", ""),
                                Integer.parseInt(gossip.substring(colon + 1))));
            }
        }
        return addresses;
    }

    @Override
    public void close() {
        isClosed = true;
        socket.close();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
