package io.headgate.drill.rehearsal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.filter.probe.ProbeFilterType;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.probe.HttpStepResult;
import io.headgate.probe.HttpStepResult.Outcome;
import io.headgate.probe.JourneyResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A proxy on loopback with a site's HTTP listeners, hosts, routes and limits, for rehearsals on machines that cannot
 * sandbox applications. Each pool is replaced by a stub that responds with the pool's name. Redirects, fixed responses,
 * certificates and routes can thus be tested without any outbound traffic. Confined to one thread.
 */
final class StandaloneProxy implements AutoCloseable {
    private static final Duration STARTED = Duration.ofMinutes(1);
    private static final int ANSWER_MILLIS = 5_000;
    private static final int END_MILLIS = 5_000;
    private static final int MOST_HEAD_BYTES = 64 << 10;

    /** What a node says once all of its listeners serve. */
    private static final String READY = "ready: ";

    /** Lines that say why it does not. */
    private static final int LAST_WORDS = 3;

    private static final String FIELD = "headgate-pool";
    private static final Pattern POOL = Pattern.compile("(?im)^" + FIELD + ": *(\\S+)");

    /** What a listener for requests says of itself that matters here. */
    private static final List<String> OF_LISTENERS =
            List.of("protocol", "certificates", "tls", "http2", "redirect-to-https", "timeouts", "limits");

    /** The listeners of a configuration that has an issuer and no {@code listeners} key. */
    private static final Map<String, Map<String, String>> DEFAULT_LISTENERS =
            Map.of("http", Map.of("bind", ":80"), "https", Map.of("bind", ":443", "protocol", "https"));

    private final Path folder;
    private final Path data;
    private final List<ServerSocket> pools = new ArrayList<>();

    /** Holds the listeners' ports until all ports are chosen, so that the kernel assigns none twice. */
    private final List<ServerSocket> reservations = new ArrayList<>();

    /** Where a listener of production is here, by its port. */
    private final Map<Integer, InetSocketAddress> listeners = new LinkedHashMap<>();

    private @Nullable Process process;

    private StandaloneProxy(Path folder) throws IOException {
        this.folder = folder;
        data = Files.createTempDirectory(folder, "data-");
    }

    /**
     * Starts one, and waits until it serves.
     *
     * @param folder for what it needs, which is removed with it
     * @param headgate the words that run this program
     * @throws IOException with its last words if it does not start
     */
    static StandaloneProxy start(String site, ProxyConfigSnapshot doors, Path folder, List<String> headgate)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        var door = new StandaloneProxy(Files.createTempDirectory(folder, "front-door-"));
        try {
            door.begin(site, doors, headgate);
            return door;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            door.close();
            throw failed;
        }
    }

    private void begin(String site, ProxyConfigSnapshot doors, List<String> headgate)
            throws IOException, InterruptedException {
        // Files that the configuration names are beside it.
        try (Stream<Path> all = Files.list(doors.folder())) {
            for (Path each : all.toList()) {
                Files.createSymbolicLink(folder.resolve(each.getFileName()), each);
            }
        }
        Map<String, Object> alone;
        try {
            alone = alone(site, doors);
        } finally {
            for (ServerSocket reservation : reservations) {
                reservation.close();
            }
        }
        if (listeners.isEmpty()) {
            return;
        }
        Path file = Files.createTempFile(folder, "front-door-", ".yaml");
        Files.writeString(file, Json.line(alone));
        List<String> command = new ArrayList<>(headgate);
        command.addAll(List.of("run", file.toString(), "--site", site, "--workers", "1"));
        command.addAll(List.of("--data", data.toString(), RehearsalCertificates.OPTION));
        Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
        process = started;
        var found = new LinkedBlockingQueue<String>();
        Thread _ = Thread.ofVirtual().name("drill-front-door").start(() -> listen(started, found));
        String trouble = found.poll(STARTED.toMillis(), TimeUnit.MILLISECONDS);
        if (trouble == null) {
            started.destroyForcibly();
            trouble = "not ready after " + DurationBounds.format(STARTED) + ": " + found.take();
        }
        if (!trouble.isEmpty()) {
            throw new IOException("the proxy did not start: " + trouble);
        }
    }

    /**
     * Reads all that it says, so that it never waits for a reader.
     *
     * @param found gets an empty line as soon as it serves, and its last words when it has ended
     */
    private static void listen(Process started, Queue<String> found) {
        var last = new ArrayDeque<String>();
        try (BufferedReader said = started.inputReader(ISO_8859_1)) {
            for (String line = said.readLine(); line != null; line = said.readLine()) {
                if (line.contains(READY)) {
                    found.add("");
                }
                last.add(line);
                if (last.size() > LAST_WORDS) {
                    last.remove();
                }
            }
        } catch (IOException e) {
            last.add(ErrorText.of(e));
        }
        found.add("the process exited: " + String.join(" / ", last));
    }

    private Map<String, Object> alone(String site, ProxyConfigSnapshot doors) throws IOException {
        var problems = new ProblemCollector();
        YamlNode document = YamlReader.read("configuration", doors.text(), problems);
        if (document == null) {
            throw new IOException(String.join("; ", problems.texts()));
        }
        Map<?, ?> all = (Map<?, ?>) Objects.requireNonNull(ConfigObjects.plain(document));
        Map<String, Object> alone = new LinkedHashMap<>();
        alone.put("sites", Map.of(site, Map.of()));
        if (all.containsKey("data-stores")) {
            alone.put("data-stores", doors.dataStoresAt(site));
        }
        // The issuers' own settings may refer to zones and files that this proxy does not have.
        Map<String, Object> issuers = new LinkedHashMap<>();
        doors.configuration().hosts().stream()
                .map(HostConfig::issuer)
                .filter(Objects::nonNull)
                .forEach(issuer -> issuers.put(issuer, Map.of("local", Map.of())));
        if (!issuers.isEmpty()) {
            alone.put("issuers", issuers);
        }
        boolean hasDefaultListeners = !issuers.isEmpty() && !all.containsKey("listeners");
        alone.put("listeners", listeners(mappings(hasDefaultListeners ? DEFAULT_LISTENERS : all.get("listeners"))));
        Map<String, Object> hosts = new LinkedHashMap<>();
        mappings(all.get("hosts")).forEach((name, host) -> {
            Map<Object, Object> its = new LinkedHashMap<>(host);
            its.remove("dns");
            // The stand-ins for pools speak HTTP.
            its.remove("cgi");
            if (its.get("routes") instanceof List<?> routes) {
                its.put(
                        "routes",
                        routes.stream().map(StandaloneProxy::routeAlone).toList());
            }
            hosts.put(name, its);
        });
        alone.put("hosts", hosts);
        Map<String, Object> stand = new LinkedHashMap<>();
        for (String pool : mappings(all.get("pools")).keySet()) {
            stand.put(pool, Map.of("endpoints", Map.of(site, List.of("127.0.0.1:" + stand(pool)))));
        }
        alone.put("pools", stand);
        if (all.get("limits") instanceof Map<?, ?> limits) {
            alone.put("limits", limits);
        }
        if (all.get("maps") instanceof Map<?, ?> maps) {
            alone.put("maps", maps);
        }
        return alone;
    }

    private static Map<Object, Object> routeAlone(Object route) {
        Map<Object, Object> copy = new LinkedHashMap<>((Map<?, ?>) route);
        copy.remove("cgi");
        // Probes need DNS, which this proxy does not have.
        if (copy.remove(ProbeFilterType.KEY) != null) {
            copy.put("respond", Map.of("status", 204));
        }
        return copy;
    }

    private static Map<String, Map<?, ?>> mappings(@Nullable Object value) {
        Map<String, Map<?, ?>> mappings = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> all) {
            all.forEach((name, its) -> {
                if (its instanceof Map<?, ?> mapping) {
                    mappings.put(String.valueOf(name), mapping);
                }
            });
        }
        return mappings;
    }

    private Map<String, Object> listeners(Map<String, Map<?, ?>> all) throws IOException {
        Map<String, Object> own = new LinkedHashMap<>();
        for (Map.Entry<String, Map<?, ?>> each : all.entrySet()) {
            Map<?, ?> listener = each.getValue();
            Object protocol = listener.get("protocol");
            if (protocol == null || protocol.equals("http") || protocol.equals("https")) {
                String bind = String.valueOf(listener.get("bind"));
                InetSocketAddress free = reservePort();
                Map<String, Object> its = new LinkedHashMap<>();
                its.put("bind", "127.0.0.1:" + free.getPort());
                OF_LISTENERS.forEach(key -> {
                    Object value = listener.get(key);
                    if (value != null) {
                        its.put(key, value);
                    }
                });
                own.put(each.getKey(), its);
                if (!bind.startsWith(EndpointAddress.UNIX)) {
                    listeners.put(Integer.parseInt(bind.substring(bind.lastIndexOf(':') + 1)), free);
                }
            }
        }
        return own;
    }

    private InetSocketAddress reservePort() throws IOException {
        var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        reservations.add(socket);
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Gives the port of somebody who stands for a pool. */
    private int stand(String pool) throws IOException {
        var server = new ServerSocket(0, /* backlog= */ 50, InetAddress.getLoopbackAddress());
        pools.add(server);
        String answer = "HTTP/1.1 501 Not Implemented\r\n" + FIELD + ": " + pool
                + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
        Thread.ofVirtual().name("drill-pool-" + pool).start(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.setSoTimeout(ANSWER_MILLIS);
                    // What comes first is enough to know that it has come this far.
                    int _ = client.getInputStream().read(new byte[MOST_HEAD_BYTES]);
                    client.getOutputStream().write(answer.getBytes(ISO_8859_1));
                } catch (IOException _) {
                    // The front door went, or this is over.
                }
            }
        });
        return server.getLocalPort();
    }

    Path data() {
        return data;
    }

    /** Where clients find what listens at a port in production; null: nothing for requests does. */
    @Nullable
    InetSocketAddress at(int port) {
        return listeners.get(port);
    }

    /** The same result, in which a step that came as far as a pool has not failed: it was not taken. */
    static JourneyResult upToPools(JourneyResult result) {
        return new JourneyResult(
                result.journey(),
                result.steps().stream().map(StandaloneProxy::upToPool).toList());
    }

    private static HttpStepResult upToPool(HttpStepResult step) {
        String pool = pool(step);
        return pool == null
                ? step
                : new HttpStepResult(
                        step.name(),
                        Outcome.NOT_RUN,
                        step.address(),
                        step.sent(),
                        step.came(),
                        List.of("the request is routed to pool " + pool + ", which was not started"),
                        step.tookMillis());
    }

    /** The pool that a step has come to; null: the front door itself has answered, or nobody. */
    static @Nullable String pool(HttpStepResult step) {
        Matcher named = POOL.matcher(step.came());
        return named.find() ? named.group(1) : null;
    }

    @Override
    public void close() throws IOException {
        Process its = process;
        if (its != null) {
            its.destroy();
            boolean wasInterrupted = Thread.interrupted();
            try {
                if (!its.waitFor(END_MILLIS, TimeUnit.MILLISECONDS)) {
                    its.destroyForcibly();
                }
            } catch (InterruptedException _) {
                wasInterrupted = true;
                its.destroyForcibly();
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        for (ServerSocket pool : pools) {
            pool.close();
        }
        try (Stream<Path> left = Files.walk(folder)) {
            for (Path path : left.sorted((one, other) -> other.compareTo(one)).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
