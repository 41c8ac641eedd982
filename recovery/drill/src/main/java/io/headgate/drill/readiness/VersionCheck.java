package io.headgate.drill.readiness;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.VersionSource;
import io.headgate.drill.run.PlanCommandRunner;
import io.headgate.probe.HttpStep;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Compares the application versions at two sites, where the plan specifies how to query them. It queries the
 * applications directly, because a proxy could route the request to any site. Confined to one thread; blocking.
 */
final class VersionCheck {
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration PROGRAM = Duration.ofSeconds(30);
    private static final String VERSION = "version";

    private final DrillPlan plan;
    private final Configuration door;
    private final List<ReadinessFinding> found = new ArrayList<>();

    private VersionCheck(DrillPlan plan, Configuration door) {
        this.plan = plan;
        this.door = door;
    }

    static List<ReadinessFinding> at(DrillPlan plan, String from, String to, Configuration door)
            throws InterruptedException {
        var look = new VersionCheck(plan, door);
        for (Map.Entry<String, VersionSource> each : plan.versions().entrySet()) {
            look.compare(each.getKey(), each.getValue(), from, to);
        }
        return look.found;
    }

    private void compare(String name, VersionSource source, String from, String to) throws InterruptedException {
        SortedSet<String> here = new TreeSet<>();
        SortedSet<String> there = new TreeSet<>();
        try {
            ask(source, from, here);
            ask(source, to, there);
        } catch (IOException unknown) {
            found.add(ProxyReadiness.finding(
                    "version-unknown",
                    Severity.WARNING,
                    "versions." + name,
                    ErrorText.of(unknown),
                    "check that both sites report their version"));
            return;
        }
        if (!here.equals(there)) {
            found.add(ProxyReadiness.finding(
                    "version-other",
                    Severity.WARNING,
                    "versions." + name,
                    "the version is " + words(here) + " at " + from + " and " + words(there) + " at " + to,
                    "deploy the same version at both sites",
                    from,
                    words(here),
                    to,
                    words(there)));
        }
    }

    private static String words(SortedSet<String> versions) {
        return versions.isEmpty() ? "absent" : String.join(" and ", versions);
    }

    private void ask(VersionSource source, String site, SortedSet<String> versions)
            throws IOException, InterruptedException {
        switch (source) {
            case VersionSource.Command(var words) -> {
                PlanCommandRunner.Result result = PlanCommandRunner.run(words, Map.of("HEADGATE_SITE", site), PROGRAM);
                if (result.exitCode() != 0) {
                    throw new IOException(words.getFirst() + " for " + site + ": " + result.words());
                }
                versions.add(result.words());
            }
            case VersionSource.Endpoints asked -> {
                PoolConfig pool = door.pool(asked.pool())
                        .orElseThrow(() -> new IOException("the proxy's configuration has no pool " + asked.pool()));
                for (EndpointConfig endpoint : pool.endpoints()) {
                    if (Objects.equals(endpoint.site(), site)) {
                        if (endpoint.address().isSocket()) {
                            throw new IOException("cannot request the version from " + endpoint.address()
                                    + ", which only its node can reach. Use a command instead.");
                        }
                        versions.add(ask(asked, (pool.tls() == null ? "http://" : "https://") + endpoint.address()));
                    }
                }
            }
        }
    }

    private String ask(VersionSource.Endpoints asked, String endpoint) throws IOException, InterruptedException {
        HttpStep step = HttpStep.of(VERSION, "GET", endpoint + asked.path())
                .taking(VERSION, asked.taking())
                .within(ANSWER);
        try {
            return Objects.requireNonNull(step.take(plan.vantage()).get(VERSION))
                    .strip();
        } catch (IOException e) {
            throw new IOException(endpoint + ": " + ErrorText.of(e), e);
        }
    }
}
