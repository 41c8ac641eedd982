package io.headgate.server;

import io.headgate.admission.LimitFiles;
import io.headgate.admission.LimitNews;
import io.headgate.admission.RateLimits;
import io.headgate.capacity.Capacity;
import io.headgate.configuration.AccessLogConfig;
import io.headgate.configuration.Admissions;
import io.headgate.configuration.Attempt;
import io.headgate.configuration.Background;
import io.headgate.configuration.FrontDoor;
import io.headgate.configuration.LiveConfiguration;
import io.headgate.configuration.LiveEndpoints;
import io.headgate.configuration.Problem;
import io.headgate.envoy.InquiryListeners;
import io.headgate.fleet.ShareLimits;
import io.headgate.handover.Predecessor;
import io.headgate.limit.SecretHash;
import io.headgate.proxy.HealthFeed;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.Snapshot;
import io.headgate.proxy.Transport;
import io.headgate.proxy.UdpClient;
import io.headgate.view.Event;
import io.headgate.view.EventLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a configuration changes in a running node: the data plane, DNS, the admin address and the access log, all of
 * them or none. Confined to one thread at a time: who ends it says so first, by {@link #end}.
 */
final class ServingNode implements LiveConfiguration.Owner, AutoCloseable {
    /**
     * Before it answers, a new node waits this long for its first health checks; before it is ready, as long again for
     * everybody to hear of them.
     */
    private static final Duration FIRST_HEALTH_PATIENCE = Duration.ofSeconds(1);

    private final Proxy proxy;
    private final DnsNode dns;
    private final KernelListeners kernel;
    private final Admin admin;
    private final EventLog events;
    private final RefusalEvents refusals;
    private final RateLimits limits = new RateLimits(ServingNode::drawnSecret, System::nanoTime);
    private final InquiryListeners inquiries;
    /** Null where nothing is ever scaled. */
    private @Nullable Capacity capacity;

    /** Null where nobody ever asks by SQL. */
    private @Nullable SqlPlace sql;

    private @Nullable AccessLogFile accessLog;
    /** Whether a configuration has been in force. */
    private boolean serving;
    /** Whether no other configuration is to come into force. Written once, read by whoever applies one. */
    private volatile boolean isEnding;

    /**
     * Serves nothing yet.
     *
     * @param file the configuration file, for people
     * @param workers event loops of each sort
     */
    ServingNode(
            Path file, int workers, Proxy proxy, DnsNode dns, KernelListeners kernel, Admin admin, EventLog events) {
        this.proxy = proxy;
        this.dns = dns;
        this.kernel = kernel;
        this.admin = admin;
        this.events = events;
        refusals = new RefusalEvents(file, events);
        inquiries = new InquiryListeners(limits, workers);
        admin.limit(limits::rows, limits::concurrencyRows);
        admin.inquire(inquiries::rows);
        // On the thread that has found a verdict: people can read of every change, however short it was.
        proxy.health().listen(Runnable::run, new ProxyEvents(events));
    }

    /**
     * Has the kernel follow the health of endpoints from now on, until the result is closed, and waits until everybody
     * knows how they stand: whoever is ready sends nobody to a dead one.
     *
     * @param upkeep runs what changes the node, one after another
     */
    HealthFeed.Subscription followHealth(Executor upkeep) throws InterruptedException {
        HealthFeed.Subscription hearing = proxy.health().listen(upkeep, _ -> tellKernel());
        proxy.health().awaitHeard(FIRST_HEALTH_PATIENCE);
        return hearing;
    }

    /** Goes on where another process has been until now, from the first configuration on. */
    void succeed(Predecessor before) {
        limits.become(RateLimits.Role.SUCCESSOR);
        proxy.succeed(before.sockets(), FoundHealth.of(before.verdicts()));
        dns.succeed(before.sockets());
        inquiries.succeed(before.sockets());
        if (sql != null) {
            sql.succeed(before.sockets());
        }
        admin.succeed(before.sockets(), before.process());
        kernel.await();
    }

    /**
     * Serves alone, when the other process has left everything.
     *
     * @param member is told when it can be opened
     * @return false if that one goes on
     */
    boolean takeOver(Predecessor before, Predecessor.Member member) {
        Predecessor.Sessions sessions = (lines, descriptors) -> {
            List<UdpClient> clients = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                clients.add(UdpClient.of(lines.get(i), descriptors.get(i)));
            }
            proxy.resumeDatagrams(clients);
        };
        boolean isAlone = before.serves(sessions, member);
        if (isAlone) {
            limits.become(RateLimits.Role.SERVING);
            kernel.takeOver();
            if (capacity != null) {
                capacity.begin();
            }
        }
        return isAlone;
    }

    /** Reads no datagrams of layer 4 until {@link #resumeDatagrams}, and gives the clients to the next process. */
    List<UdpClient> pauseDatagrams() {
        return proxy.pauseDatagrams();
    }

    void resumeDatagrams() {
        proxy.resumeDatagrams(List.of());
    }

    /** How the data plane asks the kernel. */
    Transport transport() {
        return proxy.transport();
    }

    /** What the next process is told of health. */
    List<String> verdicts() {
        return FoundHealth.lines(proxy.foundHealth());
    }

    /**
     * Leaves every address to another process, which serves there. What is under way goes on; {@link #drain} is due.
     */
    void leave() {
        end();
        proxy.leave();
        dns.leave();
        inquiries.leave();
        if (sql != null) {
            sql.leave();
        }
        kernel.leave();
        admin.leave();
        if (capacity != null) {
            capacity.leave();
        }
        limits.become(RateLimits.Role.REPLACED);
    }

    /** Keeps the state of rate limits in {@code data}, in files with this name. */
    void keepLimitsIn(Path data, Supplier<String> name) {
        limits.keepIn(() -> new LimitFiles(
                data.resolve("limits"), name.get(), problem -> events.publish(Event.Kind.PROBLEM, problem)));
    }

    /** Saves the state of rate limits for the process that is about to take over. */
    void saveLimits() {
        limits.save();
    }

    /** Keys are hashed on this node only, so that no other has to know the secret. */
    private static byte[] drawnSecret() {
        var secret = new byte[SecretHash.SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    /** There are other nodes; gives the limits that all keep together. */
    ShareLimits shareLimits() {
        return limits.share();
    }

    /** Has pools have as many replicas as they need. To be called before the first configuration. */
    void scaleBy(Capacity its) {
        capacity = its;
        its.connect(proxy);
        admin.scale(its::rows, its);
    }

    /** Has clients of PostgreSQL answered where the configuration says. To be called before the first one. */
    void answerBy(SqlPlace its) {
        sql = its;
        admin.query(its::row);
    }

    @Override
    public Admissions admissions() {
        return capacity == null ? limits : capacity.behind(limits);
    }

    @Override
    public LiveEndpoints endpoints() {
        return capacity == null ? LiveEndpoints.NONE : capacity.endpoints();
    }

    @Override
    public void refill(FrontDoor frontDoor, Snapshot snapshot) throws IOException {
        KernelListeners.Configured forwarded = KernelListeners.compile(frontDoor, snapshot);
        swap(frontDoor, snapshot, forwarded, proxy::refill, () -> dns.refill(frontDoor, snapshot.pools()));
        limits.adopt(frontDoor);
        admin.refill(frontDoor);
        tellKernel();
    }

    /** Tells people of limits that they should look at. To be called every now and then. */
    void reportLimits() {
        for (LimitNews news : limits.news()) {
            SequencedMap<String, Object> fields = new LinkedHashMap<>();
            fields.put("limit", news.limit());
            events.publish(Event.Kind.LIMIT, news.words(), fields);
        }
    }

    @Override
    public void apply(FrontDoor frontDoor, Snapshot snapshot) throws IOException {
        KernelListeners.Configured forwarded = KernelListeners.compile(frontDoor, snapshot);
        refusals.accepted();
        AccessLogFile before = accessLog;
        AccessLogFile next = accessLog(frontDoor.accessLog());
        boolean isFirst = !serving;
        boolean applied = false;
        try (Admin.Change change = admin.prepare(frontDoor);
                DnsNode.Change answers = dns.prepare(frontDoor);
                InquiryListeners.Change asked = inquiries.prepare(frontDoor);
                SqlPlace.@Nullable Change queried = sql == null ? null : sql.prepare(frontDoor)) {
            swap(frontDoor, snapshot, forwarded, proxy::swap, () -> {
                if (isFirst) {
                    // There is something to see while the first health checks are out.
                    change.commit(snapshot.revision());
                    awaitFirstHealth();
                }
                answers.commit(snapshot.pools());
            });
            limits.adopt(frontDoor);
            asked.commit();
            if (queried != null) {
                queried.commit();
            }
            if (!isFirst) {
                change.commit(snapshot.revision());
            }
            tellKernel();
            if (capacity != null) {
                capacity.adopt(frontDoor);
            }
            applied = true;
        } finally {
            if (!applied && next != null && next != before) {
                next.close();
            }
        }
        accessLog = next;
        proxy.logTo(next);
        if (before != null && next != before) {
            before.close();
        }
    }

    /**
     * A file is opened anew, as the one before may have been moved away; but not while nobody takes what is written.
     */
    private @Nullable AccessLogFile accessLog(@Nullable AccessLogConfig wanted) throws IOException {
        AccessLogFile current = accessLog;
        if (wanted == null) {
            return null;
        }
        return current != null && current.staysFor(wanted) ? current : AccessLogFile.open(wanted);
    }

    /** No other configuration comes into force after this, but for one that is about to. Any thread. */
    void end() {
        isEnding = true;
    }

    /** Whoever is told of a dead site goes on asking there until the answer's time to live is over. */
    private void awaitFirstHealth() {
        serving = true;
        try {
            proxy.awaitFirstHealth(FIRST_HEALTH_PATIENCE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** What takes a snapshot over, or leaves all as it was. */
    @FunctionalInterface
    private interface DataPlane {
        void serve(Snapshot snapshot) throws IOException;
    }

    /**
     * Changes the kernel, the data plane, and then the {@code rest}. Whatever one of them throws, those before it go
     * back to what they served.
     */
    private void swap(
            FrontDoor frontDoor, Snapshot snapshot, KernelListeners.Configured forwarded, DataPlane to, Runnable rest)
            throws IOException {
        if (isEnding) {
            throw new IOException("the node ends");
        }
        KernelListeners.Configured forwardedBefore = kernel.configured();
        Snapshot before = proxy.snapshot();
        kernel.serve(forwarded);
        Capacity scaling = capacity;
        try {
            if (scaling != null) {
                scaling.prepare(frontDoor);
            }
            to.serve(snapshot);
            if (scaling != null) {
                scaling.open(frontDoor);
            }
            rest.run();
        } catch (IOException refused) {
            // The data plane has changed nothing.
            goBack(() -> kernel.serve(forwardedBefore));
            if (scaling != null) {
                scaling.stay();
            }
            throw refused;
        } catch (RuntimeException | Error broken) {
            goBack(() -> kernel.serve(forwardedBefore));
            goBack(() -> proxy.swap(before));
            if (scaling != null) {
                goBack(scaling::stay);
            }
            throw broken;
        }
    }

    private void goBack(Background.Step step) {
        if (Attempt.at(() -> {
                    step.run();
                    return true;
                })
                instanceof Attempt.Failed<Boolean>(var why)) {
            events.publish(Event.Kind.PROBLEM, "not all is served as before: " + why);
        }
    }

    /** Has the kernel forward to where endpoints are and well. If it cannot be told, the next time may do. */
    void tellKernel() {
        try {
            kernel.follow();
        } catch (IOException failed) {
            events.publish(Event.Kind.PROBLEM, "the kernel is not told of health: " + failed.getMessage());
        }
    }

    /**
     * Answers operators as the node's own file says, before there is a configuration: the node may have to be given it.
     *
     * @throws IOException if the address cannot be had
     */
    void answerAs(OwnFile own) throws IOException {
        admin.become(own.now().admin());
    }

    /** Reads the node's own file again. Gives whether it was accepted; the rest of the configuration is due then. */
    boolean take(OwnFile own) {
        return own.load(admin, this, proxy.snapshot().revision());
    }

    @Override
    public void report(Problem problem) {
        refusals.report(problem);
    }

    @Override
    public void refused(List<String> problems, long revision) {
        admin.rejected(problems);
        refusals.refused(problems, revision);
    }

    /**
     * Takes nothing new, and waits for what is under way.
     *
     * @param tunnelTimeout for upgraded HTTP connections, counted from the same moment
     * @return whether all ended in time
     */
    boolean drain(Duration patience, Duration tunnelTimeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        long tunnelDeadlineNanos = System.nanoTime() + tunnelTimeout.toNanos();
        // At once: it would go on taking new connections while the others are waited for.
        drainKernel(Duration.ZERO);
        inquiries.leave();
        boolean all;
        // The limits are saved after the last request: tunnels may stay for hours, and take no tokens.
        try (limits) {
            all = proxy.drainRequests(patience);
            all &= dns.drain(left(deadlineNanos));
            all &= inquiries.drain(left(deadlineNanos));
        }
        all &= drainKernel(left(deadlineNanos));
        return proxy.drainTunnels(left(tunnelDeadlineNanos)) && all;
    }

    private static Duration left(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    private boolean drainKernel(Duration patience) throws InterruptedException {
        try {
            return kernel.drain(patience);
        } catch (IOException failed) {
            events.publish(Event.Kind.PROBLEM, "the kernel goes on until the end: " + failed.getMessage());
            return true;
        }
    }

    /** Answers no Envoy any more, and ends the access log with all that has been logged. */
    @Override
    public void close() {
        inquiries.close();
        AccessLogFile current = accessLog;
        accessLog = null;
        if (current != null) {
            proxy.logTo(null);
            current.close();
        }
    }
}
