package io.headgate.drill.rehearsal;

import io.headgate.base.AddressText;
import io.headgate.base.Json;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.outbound.OutboundProxyConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.run.PlanCommandRunner;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.sandbox.Sandbox;
import io.headgate.sandbox.model.ApplicationReadyCheck;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import io.headgate.telemetry.ReadinessFinding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The proxy in a rehearsal's sandbox, and its configuration. Confined to one thread. */
final class SandboxProxy {
    /** Its name among the sandbox's applications. */
    static final String NAME = "front-door";

    /** Only catches a hang: a plan cannot change it, and a cold JVM on a busy machine can need over a minute. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 100;

    private final DrillPlan plan;
    private final ProxyConfigSnapshot doors;
    private final Sandbox bubble;
    private String text;

    /** The revision that the proxy serves; 0 before its start. */
    private int revision;

    SandboxProxy(DrillPlan plan, ProxyConfigSnapshot doors, Sandbox bubble) {
        this.plan = plan;
        this.doors = doors;
        this.bubble = bubble;
        text = forSandbox(doors, plan.to());
    }

    /**
     * Adapts the configuration. The sandbox has only the target site, no store from which to learn of a promotion, and
     * no outbound proxy. A rollout policy would put the rehearsal's drains on probation.
     */
    static String forSandbox(ProxyConfigSnapshot snapshot, String site) {
        Map<String, Map<String, String>> dataStores = snapshot.dataStoresAt(site);
        if (dataStores.isEmpty()
                && snapshot.configuration().outboundProxy() == null
                && snapshot.configuration().rollout() == null) {
            return snapshot.text();
        }
        var objects = new TreeMap<>(ConfigFiles.objects(NAME, snapshot.text()));
        objects.remove(ConfigObjectId.parse(OutboundProxyConfig.KEY));
        objects.remove(ConfigObjectId.ROLLOUT);
        objects.putAll(ConfigFiles.objects(NAME, Json.line(Map.of("data-stores", dataStores))));
        return ConfigObjects.text(ConfigObjects.join(SourcePosition.wholeFile(NAME), objects)) + "\n";
    }

    /**
     * @param headgate the command that runs this program
     * @param ready an address that accepts connections once the proxy is up
     */
    void start(List<String> headgate, InetSocketAddress ready) throws IOException, InterruptedException {
        Path file = plan.configuration();
        if (file == null || !text.equals(doors.text())) {
            file = sharedFile();
            write();
        }
        List<String> command = new ArrayList<>(headgate);
        command.addAll(List.of("run", file.toString(), "--site", plan.to(), "--data", data().toString()));
        command.add(RehearsalCertificates.OPTION);
        bubble.start(new ApplicationSpec(
                NAME, command, doors.folder(), Map.of(), "", new ApplicationReadyCheck.Connects(ready), START_TIMEOUT));
        revision = 1;
    }

    /** Returns the proxy's data directory, which has the same path inside and outside the sandbox. */
    Path data() {
        return bubble.folder().resolve("front-door-data");
    }

    /**
     * The file of a shared or modified configuration. It is beside the files that it names, and only in the sandbox.
     */
    private Path sharedFile() {
        return doors.folder().resolve("headgate-rehearsal.yaml");
    }

    private void write() throws IOException, InterruptedException {
        Path staged = Files.writeString(bubble.folder().resolve("front-door.yaml"), text);
        List<String> copy = new ArrayList<>(bubble.prefix(""));
        copy.addAll(List.of(
                "sh",
                "-c",
                "cp \"$0\" \"$1.new\" && mv \"$1.new\" \"$1\"",
                staged.toString(),
                sharedFile().toString()));
        PlanCommandRunner.Result result = PlanCommandRunner.run(copy, Map.of());
        if (result.exitCode() != 0) {
            throw new IOException(sharedFile() + ": " + result.words());
        }
    }

    /**
     * Makes the change of a traffic step in a private copy of the shared configuration, with the same validation, and
     * waits until a running proxy serves it.
     */
    void drain(int percent) throws IOException, InterruptedException {
        String before = text;
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, TIMEOUT)) {
            var editor = new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(doors.folder()));
            var signature = new ConfigEditor.Attribution(Instant.EPOCH.toString(), "rehearsal", "");
            var whole = new ConfigEditor.EditRequest(
                    ConfigFiles.objects(sharedFile().toString(), text),
                    Set.of(),
                    /* isWhole= */ true,
                    /* base= */ null,
                    /* force= */ true);
            editor.apply(whole, signature);
            var change = new ConfigChange.Drain(plan.from(), SiteDrain.part(percent));
            editor.apply(List.of(change), /* force= */ false, signature);
            text = ProxyConfigSnapshot.read((Path) null, store, doors.folder()).text();
        }
        if (revision > 0 && !text.equals(before)) {
            write();
            awaitRevision(++revision);
        }
    }

    /**
     * Returns whether the proxy's health checks, which probe the endpoints of all sites, explain a finding. The kernel
     * does not record the caller of a refused connection, and the stub cannot identify a caller that has already closed
     * its socket, so those findings are matched against the checked endpoints of the other sites.
     */
    static boolean isHealthCheck(ReadinessFinding finding, List<PoolConfig> pools, String target) {
        boolean isCall = finding.id().equals("calls-other-site") || finding.id().equals("calls-outside");
        if (finding.subject().equals("applications." + NAME)) {
            return isCall;
        }
        boolean isRefused = finding.id().equals("nothing-listens");
        if (!finding.subject().equals("applications") || !(isCall || isRefused)) {
            return false;
        }
        String to = finding.evidence().getOrDefault("to", "");
        String host = to.replaceFirst(":\\d+$", "");
        Set<InetAddress> called = new LinkedHashSet<>();
        SandboxNetwork.add(host, called);
        String sent = finding.evidence().getOrDefault("content", "");
        for (PoolConfig pool : pools) {
            boolean isItsRequest = pool.health() instanceof HealthCheckConfig.Http http
                    ? sent.startsWith(http.method() + " " + http.path() + " ")
                    : pool.health() instanceof HealthCheckConfig.Tcp tcp && (sent.isEmpty() || tcp.script() != null);
            boolean isItsEndpoint = pool.endpoints().stream()
                    .filter(endpoint -> endpoint.site() != null && !target.equals(endpoint.site()))
                    .filter(endpoint -> to.equals(host) || to.endsWith(":" + pool.checkedPort(endpoint)))
                    .map(EndpointConfig::address)
                    .anyMatch(address ->
                            called.stream().map(AddressText::expanded).anyMatch(address.host()::equals));
            if (pool.health() != null && isItsEndpoint && (isRefused || isItsRequest)) {
                return true;
            }
        }
        return false;
    }

    private void awaitRevision(int wanted) throws IOException, InterruptedException {
        Path log = bubble.folder().resolve(NAME + ".log");
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!Files.readString(log).contains("applied: revision " + wanted + " ")) {
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new IOException("the proxy did not apply the change: "
                        + new PlanCommandRunner.Result(0, Files.readString(log)).words());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
