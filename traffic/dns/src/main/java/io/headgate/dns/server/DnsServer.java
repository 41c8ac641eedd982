package io.headgate.dns.server;

import io.headgate.dns.DnsCookieSecrets;
import io.headgate.dns.DnsResponder;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.RecentQueries;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.LiveMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import io.headgate.handover.InheritedSockets;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The authoritative DNS server: owns the event loops, a socket for each loop and address, and the snapshot from which
 * all of them answer.
 *
 * <p>Each worker answers datagrams from sockets of its own, among which the kernel divides clients (SO_REUSEPORT);
 * where that does not exist, one worker has them all. One more loop has every TCP connection. Loops share nothing but
 * the snapshot, the accounts of the rate limit, and the threads that make DNSSEC signatures.
 *
 * <p>Methods that change something are for one control thread at a time ({@code synchronized}); those that only look
 * are for any thread. None may be called from an event loop.
 */
public final class DnsServer implements AutoCloseable {
    private final DnsTransport transport;
    private final MultiThreadIoEventLoopGroup udpGroup;

    /**
     * One loop, and NIO everywhere: Netty 4.2.20's epoll cannot send to a client that has ended its side more than the
     * socket's buffer takes (it takes the descriptor out of the epoll set and does not put it back).
     */
    private final MultiThreadIoEventLoopGroup tcpGroup;

    private final List<DnsUdpWorker> udpWorkers = new ArrayList<>();
    private final DnsTcpWorker tcpWorker;
    private final RecentQueries recent = new RecentQueries(System.nanoTime());
    private final OctetString secret;

    /** Changed under this object's lock. */
    private final DnsAnswers answers;

    /** Guarded by this object's lock. */
    private final DnsSockets sockets;

    /** The settings of the UDP workers. Guarded by this object's lock. */
    private ResponderSettings udpSettings = ResponderSettings.PLAIN;

    /** Guarded by this object's lock; in the order of the service. */
    private Map<InetSocketAddress, DnsSockets.Listening> listening = new LinkedHashMap<>();

    /**
     * Serves nothing yet.
     *
     * @param workers event loops for datagrams, {@code 1..}; each is one thread
     * @throws IllegalStateException if the transport cannot be used on this machine
     */
    public DnsServer(int workers, DnsTransport transport) {
        if (workers < 1) {
            throw new IllegalArgumentException("workers: " + workers + " (expected: 1..)");
        }
        String unavailability = transport.unavailability();
        if (!unavailability.isEmpty()) {
            throw new IllegalStateException("transport " + transport + ": " + unavailability);
        }
        this.transport = transport.resolve();
        udpGroup = new MultiThreadIoEventLoopGroup(
                workers, new DefaultThreadFactory("headgate-dns-udp"), this.transport.ioHandlerFactory());
        tcpGroup = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("headgate-dns-tcp"), NioIoHandler.newFactory());
        // A flood of random names can take only half as many cores as the workers have.
        answers = new DnsAnswers(Math.ceilDiv(workers, 2));
        var random = new SecureRandom();
        var key = new byte[DnsCookieSecrets.OCTETS];
        random.nextBytes(key);
        secret = OctetString.of(key);
        for (int i = 0; i < workers; i++) {
            udpWorkers.add(new DnsUdpWorker(udpGroup.next(), answers, secret, recent, random.nextLong()));
        }
        tcpWorker = new DnsTcpWorker(tcpGroup.next(), answers, secret, recent, random.nextLong());
        tcpWorker.start();
        sockets = new DnsSockets(udpWorkers, tcpWorker, sharesPorts());
    }

    /** Returns the event loops for UDP and TCP. Never blocks. */
    public List<EventLoop> eventLoops() {
        return Stream.concat(udpWorkers.stream().map(DnsUdpWorker::loop), Stream.of(tcpWorker.loop()))
                .toList();
    }

    /** What is answered from. */
    public DnsSnapshot snapshot() {
        return answers.snapshot();
    }

    /** Returns the times at which its names were last queried. */
    public RecentQueries recentQueries() {
        return recent;
    }

    /** Answers by other states of the sites, from the next batch of queries on. */
    public synchronized void publish(SiteStates states) {
        answers.publish(snapshot().with(states));
    }

    /** Serves these live maps from now on, also after the zones change. */
    public synchronized void publishMaps(Map<String, LiveMap> maps) {
        answers.publish(snapshot().withMaps(maps));
    }

    /** Serves these DNS-01 challenges from now on, also after the zones change: {@link DnsSnapshot#withChallenges}. */
    public synchronized void publishChallenges(Map<DnsName, List<String>> values) {
        answers.publish(snapshot().withChallenges(values));
    }

    /** Signs these zones from now on, also after the zones change: {@link DnsSnapshot#withKeys}. */
    public synchronized void publishKeys(Map<DnsName, ZoneKeys> keys) {
        answers.publish(snapshot().withKeys(keys));
    }

    /** Serves these serial numbers from now on, also after the zones change: {@link DnsSnapshot#withSerials}. */
    public synchronized void publishSerials(Map<DnsName, Long> serials) {
        answers.publish(snapshot().withSerials(serials));
    }

    /** Passes requests for transfers, and queries with TSIG, to {@code transfers}; null refuses every transfer. */
    public synchronized void publishTransfers(@Nullable ZoneTransfers transfers) {
        answers.publishTransfers(transfers);
    }

    public SigningStats signingStats() {
        return answers.signingStats();
    }

    /**
     * Goes on where another process has been until now: addresses that are among its {@code sockets} take these. Needs
     * epoll.
     *
     * @param sockets stay the caller's, who closes those that nobody has taken
     */
    public synchronized void succeed(InheritedSockets sockets) {
        this.sockets.succeed(sockets);
    }

    /**
     * Makes ready to serve {@code next}: binds the addresses that are new. Nothing is read from them, and nothing
     * changes, before {@link Change#commit}; closing the change without it undoes all.
     *
     * @throws IOException if an address cannot be bound; then nothing has changed
     */
    public synchronized Change prepare(DnsServerSettings next) throws IOException {
        var fresh = new LinkedHashMap<InetSocketAddress, DnsSockets.Listening>();
        try {
            for (InetSocketAddress address : next.addresses()) {
                if (!listening.containsKey(address)) {
                    fresh.put(address, sockets.open(address));
                }
            }
        } catch (IOException e) {
            fresh.values().forEach(DnsSockets.Listening::close);
            throw e;
        }
        return new Change(next, fresh);
    }

    /** A service whose sockets are bound. Confined to the control thread. */
    public final class Change implements AutoCloseable {
        private final DnsServerSettings next;
        private final Map<InetSocketAddress, DnsSockets.Listening> fresh;
        private boolean committed;

        private Change(DnsServerSettings next, Map<InetSocketAddress, DnsSockets.Listening> fresh) {
            this.next = next;
            this.fresh = fresh;
        }

        /**
         * Serves it. Sockets of addresses that stay are kept; each worker changes between two batches, so that no query
         * is lost.
         */
        public void commit() {
            commit(next.snapshot().states());
        }

        /** As {@link #commit()}, by the states that the sites have now. */
        public void commit(SiteStates states) {
            committed = true;
            serve(next, next.snapshot().with(states), fresh);
        }

        /** Gives the new sockets back unless the change has been committed. */
        @Override
        public void close() {
            if (!committed) {
                fresh.values().forEach(DnsSockets.Listening::close);
            }
        }
    }

    private synchronized void serve(
            DnsServerSettings next, DnsSnapshot zones, Map<InetSocketAddress, DnsSockets.Listening> fresh) {
        answers.publish(zones.succeeding(snapshot()));
        // Unchanged settings keep the accounts of the rate limit.
        if (!next.responder().equals(udpSettings)) {
            udpSettings = next.responder();
            var responder = new DnsResponder(udpSettings, secret, recent);
            for (DnsUdpWorker worker : udpWorkers) {
                run(worker.loop(), () -> worker.adopt(responder.fork()));
            }
        }
        // Who asks over TCP has shown its address: no rate limit.
        var unlimited = new ResponderSettings(
                next.responder().maxUdpOctets(), next.responder().cookies(), /* rateLimit= */ null);
        run(tcpWorker.loop(), () -> tcpWorker.adopt(unlimited, next.tcp()));
        Map<InetSocketAddress, DnsSockets.Listening> before = listening;
        listening = new LinkedHashMap<>();
        for (InetSocketAddress address : next.addresses()) {
            DnsSockets.Listening stays = before.remove(address);
            DnsSockets.Listening opened = fresh.get(address);
            if (stays != null) {
                listening.put(address, stays);
            } else if (opened != null) {
                opened.sockets().forEach(bound -> bound.socket().read());
                listening.put(address, opened);
            }
        }
        before.values().forEach(DnsSockets.Listening::close);
    }

    private boolean sharesPorts() {
        return transport == DnsTransport.EPOLL;
    }

    /** The addresses that are served, with their real ports, in the order of the service. */
    public synchronized List<InetSocketAddress> localAddresses() {
        return listening.values().stream().map(DnsSockets.Listening::local).toList();
    }

    /** Counters as of now, of all workers added up, by address in the order of the service. */
    public synchronized Map<InetSocketAddress, DnsListenerStats> stats() {
        var totals = new LinkedHashMap<InetSocketAddress, DnsListenerStats>();
        for (DnsSockets.Listening address : listening.values()) {
            var total = new DnsListenerStats();
            for (DnsSockets.Bound socket : address.sockets()) {
                run(socket.loop(), () -> socket.stats().addTo(total));
            }
            totals.put(address.local(), total);
        }
        return totals;
    }

    /**
     * Leaves every address to the process that has taken its sockets over, and answers no more datagrams. Connections
     * go on; {@link #drain} is due next.
     */
    public synchronized void leave() {
        listening.values().forEach(DnsSockets.Listening::close);
    }

    /**
     * Accepts no more connections and waits until those that are open have been answered. Datagrams are answered until
     * {@link #close}.
     *
     * @param patience connections that are still open after this are closed
     * @return whether all ended by themselves
     */
    public synchronized boolean drain(Duration patience) throws InterruptedException {
        for (DnsSockets.Listening address : listening.values()) {
            address.sockets().getLast().socket().close();
        }
        var busy = new CountDownLatch(1);
        run(tcpWorker.loop(), () -> tcpWorker.drain(busy::countDown));
        if (busy.await(patience.toNanos(), TimeUnit.NANOSECONDS)) {
            return true;
        }
        run(tcpWorker.loop(), tcpWorker::closeConnections);
        return false;
    }

    /** Closes everything at once. */
    @Override
    public synchronized void close() {
        listening.values().forEach(DnsSockets.Listening::close);
        listening = new LinkedHashMap<>();
        answers.close();
        run(tcpWorker.loop(), tcpWorker::closeConnections);
        var _ = udpGroup.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        tcpGroup.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(10, TimeUnit.SECONDS);
        udpGroup.terminationFuture().awaitUninterruptibly(10, TimeUnit.SECONDS);
    }

    /** Runs on a loop and waits: what a task sees and leaves is so for both sides. */
    static void run(EventLoop loop, Runnable task) {
        boolean interrupted = false;
        Future<?> done = loop.submit(task);
        try {
            while (true) {
                try {
                    done.get();
                    return;
                } catch (InterruptedException _) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
