package io.headgate.proxy.resolve;

import io.headgate.dns.wire.AddressQuery.Family;
import io.netty.util.NetUtil;
import java.lang.ref.WeakReference;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host names of endpoints and keeps their addresses up to date. Thread-safe.
 *
 * <p>The sources are, in order: /etc/hosts, the name servers of /etc/resolv.conf, and the system resolver, which covers
 * mechanisms such as mDNS. The system resolver comes last because it is called through the JDK, which blocks and
 * reports no TTL. Both files are read again when they change.
 *
 * <p>Headgate has its own resolver because it needs the TTL, and must distinguish a nonexistent name from an
 * unreachable server for each address family. The JDK provides neither. Netty's resolver reports one error for several
 * queries and reads resolv.conf only once; we would use it if it reported each query's outcome.
 */
public final class HostNameResolver {
    /** The limit on concurrent lookups, so that a large configuration does not flood its name server. */
    private static final int MAX_LOOKUPS = 64;

    /**
     * The threads that may block in the system resolver, which can take 30 seconds per name. A lookup skips the system
     * resolver if all are busy.
     */
    private static final int MAX_SYSTEM_LOOKUPS = 4;

    private static final Duration SYSTEM_TIMEOUT = Duration.ofSeconds(2);

    /** The TTL of results from sources that report none. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(5);

    private static final int DNS_PORT = 53;

    private static final HostNameResolver OF_MACHINE =
            new HostNameResolver(Path.of("/etc/hosts"), Path.of("/etc/resolv.conf"), DNS_PORT);

    private final CachedSystemFile<HostsFile> hosts;
    private final CachedSystemFile<ResolvConf> resolver;
    private final int port;
    private final Semaphore lookupPermits = new Semaphore(MAX_LOOKUPS);
    private final ThreadPoolExecutor system = new ThreadPoolExecutor(
            0,
            MAX_SYSTEM_LOOKUPS,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("headgate-system-names-", 0).factory());

    /** Interns one instance per name for as long as it is referenced. Guarded by {@code this}. */
    private final Map<NameKey, WeakReference<ResolvedHost>> names = new HashMap<>();

    /** Likewise, for SRV names. */
    private final Map<String, WeakReference<ResolvedService>> services = new HashMap<>();

    private record NameKey(String name, boolean isUntrusted) {}

    /**
     * Creates a resolver that is configured by these files.
     *
     * @param hosts a file in hosts(5) format
     * @param resolver a file in resolv.conf(5) format
     * @param port the port of the name servers
     */
    public HostNameResolver(Path hosts, Path resolver, int port) {
        this.hosts = new CachedSystemFile<>(hosts, HostsFile::parse);
        this.resolver = new CachedSystemFile<>(resolver, ResolvConf::parse);
        this.port = port;
    }

    /** Returns the shared resolver that uses /etc/hosts and /etc/resolv.conf. */
    public static HostNameResolver ofMachine() {
        return OF_MACHINE;
    }

    /** Returns the name servers that it queries. May block on the file. */
    public List<InetSocketAddress> servers() {
        return resolver.current().servers().stream()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    /**
     * Returns the shared instance for a name, and starts its first lookup if it is new. Does not block.
     *
     * @param name in lower case, without a trailing dot
     */
    public ResolvedHost name(String name) {
        return resolved(new NameKey(name, /* isUntrusted= */ false), () -> lookup(name));
    }

    /** Like {@link #name}, for a name or IP literal that has only the addresses that {@link AddressGuard} allows. */
    public ResolvedHost untrusted(String host) {
        return resolved(
                new NameKey(host, /* isUntrusted= */ true),
                () -> AddressGuard.OF_MACHINE.filter(host, lookupUnlessLiteral(host)));
    }

    private LookupResult lookupUnlessLiteral(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? lookup(host) : withDefaultTtl(List.of(literal));
    }

    private ResolvedHost resolved(NameKey key, Supplier<LookupResult> lookup) {
        ResolvedHost fresh;
        synchronized (this) {
            ResolvedHost known = known(key);
            if (known != null) {
                return known;
            }
            names.values().removeIf(reference -> reference.get() == null);
            fresh = new ResolvedHost(key.name, lookup);
            names.put(key, new WeakReference<>(fresh));
        }
        fresh.watch();
        return fresh;
    }

    /** Returns the existing instance for a name, trusted or untrusted, or null if the name is not in use. */
    public @Nullable ResolvedHost known(String name) {
        ResolvedHost trusted = known(new NameKey(name, /* isUntrusted= */ false));
        return trusted != null ? trusted : known(new NameKey(name, /* isUntrusted= */ true));
    }

    private synchronized @Nullable ResolvedHost known(NameKey key) {
        WeakReference<ResolvedHost> reference = names.get(key);
        return reference == null ? null : reference.get();
    }

    /**
     * Returns the shared instance for an SRV name. It starts no lookup.
     *
     * @param name in lower case, without a trailing dot
     */
    public synchronized ResolvedService service(String name) {
        WeakReference<ResolvedService> known = services.get(name);
        ResolvedService service = known == null ? null : known.get();
        if (service == null) {
            services.values().removeIf(reference -> reference.get() == null);
            service = new ResolvedService(name, () -> lookupService(name));
            services.put(name, new WeakReference<>(service));
        }
        return service;
    }

    private ServiceLookup.Result lookupService(String name) {
        lookupPermits.acquireUninterruptibly();
        try {
            return ServiceLookup.find(name, resolver.current(), port);
        } finally {
            lookupPermits.release();
        }
    }

    /** Waits for the first lookup of each name, up to {@code maxWait} in total. */
    public static void awaitFirstLookups(Collection<ResolvedHost> names, Duration maxWait) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + maxWait.toNanos();
        for (ResolvedHost name : names) {
            name.awaitFirstLookup(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
        }
    }

    /** Performs a new lookup of a name through all sources. Blocks. */
    public LookupResult find(String name) {
        return lookup(name);
    }

    /**
     * Like {@link #find}, with only /etc/hosts and the name servers. It shares no limit or thread with other lookups,
     * so a slow name delays no other one; the caller bounds the number of concurrent calls.
     */
    public LookupResult findIndependently(String name) {
        List<InetAddress> own = hosts.current().find(name);
        return own.isEmpty() ? AddressLookup.find(name, resolver.current(), port) : withDefaultTtl(own);
    }

    /** Queries one name server for a name, without retries or search domains. Blocks. */
    public static LookupResult query(InetSocketAddress server, String name, Duration timeout) {
        return AddressLookup.query(name, server, timeout);
    }

    private LookupResult lookup(String name) {
        List<InetAddress> own = hosts.current().find(name);
        if (!own.isEmpty()) {
            return withDefaultTtl(own);
        }
        lookupPermits.acquireUninterruptibly();
        try {
            LookupResult result = AddressLookup.find(name, resolver.current(), port);
            return result.hasAddresses() ? result : querySystem(name, result);
        } finally {
            lookupPermits.release();
        }
    }

    /** Falls back to the system resolver after DNS has returned no address. */
    private LookupResult querySystem(String name, LookupResult otherwise) {
        Future<InetAddress[]> pending;
        try {
            pending = system.submit(() -> InetAddress.getAllByName(name));
        } catch (RejectedExecutionException _) {
            return LookupResult.inconclusive(name + ": the system resolver is busy with other lookups");
        }
        try {
            return withDefaultTtl(List.of(pending.get(SYSTEM_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownHostException) {
                return otherwise;
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException _) {
            return otherwise.isDefinite()
                    ? LookupResult.inconclusive(name + ": no response from the system resolver")
                    : otherwise;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return otherwise;
        }
    }

    private static LookupResult withDefaultTtl(List<InetAddress> found) {
        return new LookupResult(of(Family.IPV4, found), of(Family.IPV6, found), DEFAULT_TTL, null);
    }

    private static List<InetAddress> of(Family family, List<InetAddress> found) {
        return found.stream()
                .filter(address -> address instanceof Inet4Address == (family == Family.IPV4))
                .toList();
    }
}
