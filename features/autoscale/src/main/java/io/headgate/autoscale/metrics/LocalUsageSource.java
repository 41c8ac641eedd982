package io.headgate.autoscale.metrics;

import io.headgate.autoscale.metrics.LocalUsageMeter.CounterSample;
import io.headgate.autoscale.metrics.LocalUsageMeter.Found;
import io.headgate.autoscale.recommend.RecommenderInput.Kill;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.base.ErrorText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Measures the resource usage of replicas on this machine. Each read samples their counters, so it must be called at
 * least once a minute. It retains the last hour of samples. Confined to one thread.
 */
public final class LocalUsageSource implements UsageSource, OomKillSource {
    private static final long REMEMBERED_MILLIS = 60 * 60_000;

    private final Supplier<Map<String, LocalReplica>> replicas;
    private final InstantSource clock;
    private final LinuxUsageCounters files;
    private final LocalUsageMeter meter = new LocalUsageMeter();
    private final Deque<Usage> samples = new ArrayDeque<>();
    private final List<Kill> kills = new ArrayList<>();

    /** @param replicas those that should run now, by name */
    public LocalUsageSource(Supplier<Map<String, LocalReplica>> replicas, InstantSource clock) {
        this(replicas, clock, new LinuxUsageCounters(Path.of("/proc"), Path.of("/sys/fs/cgroup")));
    }

    LocalUsageSource(Supplier<Map<String, LocalReplica>> replicas, InstantSource clock, LinuxUsageCounters files) {
        this.replicas = replicas;
        this.clock = clock;
        this.files = files;
    }

    @Override
    public UsageReading read(Instant since, Instant until) {
        List<String> problems = look();
        long first = since.toEpochMilli();
        long end = until.toEpochMilli();
        return new UsageReading(
                samples.stream()
                        .filter(sample -> sample.atMillis() >= first && sample.atMillis() < end)
                        .toList(),
                problems);
    }

    /** Those that readings have seen. */
    @Override
    public List<Kill> kills() {
        List<Kill> news = List.copyOf(kills);
        kills.clear();
        return news;
    }

    private List<String> look() {
        List<String> problems = new ArrayList<>();
        Map<String, CounterSample> looks = new TreeMap<>();
        files.byGroups(replicas.get()).forEach((name, replica) -> {
            try {
                files.look(replica)
                        .ifPresentOrElse(look -> looks.put(name, look), () -> problems.add(name + " is not running"));
            } catch (IOException | NumberFormatException e) {
                problems.add(name + ": " + ErrorText.of(e));
            }
        });
        long nowMillis = clock.millis();
        Found found = meter.step(looks, nowMillis);
        samples.addAll(found.samples());
        kills.addAll(found.kills());
        samples.removeIf(sample -> sample.atMillis() < nowMillis - REMEMBERED_MILLIS);
        return problems;
    }
}
