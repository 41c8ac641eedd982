package io.headgate.rollout.probation;

import io.headgate.base.Attempt;
import io.headgate.component.CandidateObserver;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.ConfigSource;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.rollout.analysis.NodeCounters;
import io.headgate.rollout.state.RolloutView;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A standalone node with a real reloader and files, but simulated time and traffic. Each route responds with the status
 * in its name, such as {@code s200}. Confined to one thread.
 */
final class ModelNode implements ConfigReloader.Owner {
    final EventLog events = new EventLog(InstantSource.system());
    final ProbationComponent probation;
    final ConfigReloader reloader;

    int requestsPerSecond = 100;
    boolean isBackendDown;
    List<String> objections = List.of();

    /** Runs before each activation. */
    Callable<?> onApply = () -> true;

    /** The reasons why the file is not active. */
    List<String> rejected = List.of();

    int samples;

    private final ProxyStats stats = new ProxyStats();
    private long nanos;

    ModelNode(Path file, boolean isSuccessor) {
        reloader = new ConfigReloader(
                ConfigSource.of(file), /* site= */ null, PersistenceSecretSource.lasting(new byte[32]), this);
        probation = new ProbationComponent(new ProbationEnvironment(
                file,
                file.resolveSibling("data"),
                stateFile(file),
                isSuccessor,
                reloader,
                this::counters,
                (_, _) -> objections,
                new CandidateObserver() {
                    @Override
                    public void loading(@Nullable String rollout) {}

                    @Override
                    public void accepted() {}
                },
                events,
                InstantSource.system(),
                () -> nanos));
        reloader.gateBy(probation);
    }

    static Path stateFile(Path file) {
        return file.resolveSibling("data").resolve("accepted.yaml");
    }

    private NodeCounters counters() {
        samples++;
        var copy = new ProxyStats();
        stats.routes().forEach((host, routes) -> routes.forEach((name, route) -> route.addTo(copy.route(host, name))));
        return new NodeCounters(copy, Map.of(), /* isReady= */ true, Instant.now());
    }

    /** Returns the name of the active configuration's first route. */
    String route() {
        return reloader.inForce().hosts().getFirst().routes().getFirst().name();
    }

    RolloutView rollout() {
        return probation.view().orElseThrow();
    }

    String log() {
        return events.since(0).stream().map(NodeEvent::message).collect(Collectors.joining("\n"));
    }

    void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            RouteStats route = stats.route("*", route());
            int status = isBackendDown ? 503 : Integer.parseInt(route().substring(1));
            for (int i = 0; i < requestsPerSecond; i++) {
                route.finished(status, /* latencyNanos= */ 1_000_000);
            }
            nanos += TimeUnit.SECONDS.toNanos(1);
            probation.maintain();
        }
    }

    /** Sends a command from another thread, as the admin server does. */
    RolloutView command(Callable<RolloutView> command) throws InterruptedException, ExecutionException {
        var task = new FutureTask<>(command);
        Thread.ofPlatform().start(task);
        while (!task.isDone()) {
            probation.maintain();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return task.get();
    }

    @Override
    public void apply(Configuration configuration, ProxySnapshot snapshot) throws IOException {
        if (Attempt.at(onApply) instanceof Attempt.Failed<?>(var why)) {
            throw new IOException(why);
        }
        rejected = List.of();
    }

    @Override
    public void report(ConfigProblem problem) {}

    @Override
    public void refused(List<String> problems, long revision) {
        rejected = problems;
    }
}
