package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.pki.CertifiedKey;
import io.headgate.sandbox.egress.EgressCall;
import io.headgate.sandbox.egress.EgressControlClient;
import io.headgate.sandbox.egress.EgressStubSettings;
import io.headgate.sandbox.egress.SandboxNetworkRules;
import io.headgate.sandbox.egress.SocketOwners;
import io.headgate.sandbox.egress.StubCertificates;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.sandbox.model.SandboxDirectory;
import io.headgate.sandbox.model.SandboxSettings;
import io.headgate.sandbox.model.UnixAccount;
import io.headgate.telemetry.ReadinessFinding;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * An isolated environment on this machine, built from Linux namespaces, whose processes, files and network end when it
 * is closed. Thread-safe.
 */
public final class Sandbox implements AutoCloseable {
    /** Names of sockets are short: 107 octets, of which the bubble's own folder needs some. */
    private static final int MAX_FOLDER = 80;

    private final SandboxSettings settings;
    private final SandboxDirectory folder;
    private final SandboxInit keeper;
    private final EgressControlClient way;
    private final Map<String, String> trust;
    /** The lines of this machine's own file, which those inside do not see. */
    private final List<String> hosts;

    private final List<SandboxedApplication> applications = new CopyOnWriteArrayList<>();
    private final List<SandboxPortForward> entrances = new CopyOnWriteArrayList<>();

    private Sandbox(
            SandboxSettings settings,
            SandboxDirectory folder,
            SandboxInit keeper,
            Map<String, String> trust,
            List<String> hosts) {
        this.settings = settings;
        this.folder = folder;
        this.keeper = keeper;
        this.trust = trust;
        way = new EgressControlClient(folder.door());
        this.hosts = hosts;
    }

    /**
     * What this machine lacks to have a bubble, and how to get it. Takes some hundredths of a second.
     *
     * @return empty if {@link #open} will work
     */
    public static List<ReadinessFinding> missing() {
        return SandboxRequirements.missing();
    }

    /**
     * Opens one, in about a second, and sweeps before that.
     *
     * @throws IOException saying what is missing; nothing is left then
     */
    public static Sandbox open(SandboxSettings settings) throws IOException {
        if (!settings.folder().toString().matches("[^\\s,:\"\\\\]{1," + MAX_FOLDER + "}")) {
            throw new IOException("folder: " + settings.folder() + " (expected: a path of at most " + MAX_FOLDER
                    + " characters, without spaces, quotes, ',', ':' and '\\')");
        }
        try {
            SandboxDirectory.sweep(settings.folder());
        } catch (IOException _) {
            // What somebody has left, and nobody can remove, is in nobody's way. Who sweeps hears of it.
        }
        SandboxDirectory folder = SandboxDirectory.create(settings.folder());
        try {
            Map<String, String> trust = prepare(folder, settings);
            List<String> hosts = ResolverFiles.lines(ResolverFiles.HOSTS);
            return new Sandbox(settings, folder, SandboxInit.start(folder), trust, hosts);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            folder.remove();
            List<ReadinessFinding> missing = missing();
            throw missing.isEmpty() ? new IOException(ErrorText.of(e), e) : new IOException(told(missing), e);
        }
    }

    private static String told(List<ReadinessFinding> missing) {
        ReadinessFinding first = missing.getFirst();
        return "cannot create the sandbox: " + first.message() + ". Fix: " + first.expected();
    }

    /** Writes all that the bubble is made of, and gives the environment by which programs trust the sink. */
    private static Map<String, String> prepare(SandboxDirectory folder, SandboxSettings settings)
            throws IOException, GeneralSecurityException {
        CertifiedKey authority = StubCertificates.authority().own();
        Files.writeString(folder.authority(), authority.certificatesPem());
        try (FileChannel key = PrivateFiles.open(folder.authorityKey(), CREATE_NEW, WRITE)) {
            key.write(US_ASCII.encode(authority.keyPem()));
        }
        try (var out = new DataOutputStream(Files.newOutputStream(folder.sinkSettings()))) {
            EgressStubSettings.of(settings).write(out);
        }
        Path etc = Files.createDirectory(folder.path().resolve("etc"));
        SandboxTrustStores trust = SandboxTrustStores.prepare(etc, authority);
        Map<Path, Path> replaced = new LinkedHashMap<>(trust.replaced());
        replaced.putAll(ResolverFiles.prepare(etc, settings));
        SandboxNetworkRules network = SandboxNetworkRules.of(settings);
        Files.writeString(folder.path().resolve("addresses4"), network.addressCommands(/* ipv4= */ true));
        Files.writeString(folder.path().resolve("addresses6"), network.addressCommands(/* ipv4= */ false));
        Files.writeString(folder.path().resolve("rules"), network.rules());
        Files.writeString(
                folder.path().resolve("mounts"), OverlayFileSystem.prepare(folder, settings.shared(), replaced));
        Files.createDirectory(folder.root().resolve(".outside"));
        return trust.environment();
    }

    /** Its own folder, the same inside and outside, gone with it. Logs of applications are in {@code NAME.log}. */
    public Path folder() {
        return folder.path();
    }

    /**
     * What stands before a command so that it runs inside, as who opened the bubble or, as root, as another user. Such
     * a process ends with the bubble, and when what runs outside for it is killed. It starts in {@code /}.
     *
     * @param user empty for the same
     * @throws IOException if there is no such user, or who opened the bubble may not become it
     */
    public List<String> prefix(String user) throws IOException {
        return keeper.prefix(user);
    }

    /** By what programs of all kinds trust the sink; {@link #start} adds it, who uses {@link #prefix} should. */
    public Map<String, String> environment() {
        return trust;
    }

    /** Starts an application and waits for nothing. */
    public void start(ApplicationSpec application) throws IOException {
        if (!Files.isDirectory(application.folder())) {
            throw new IOException(
                    application.name() + ".folder: " + application.folder() + " (expected: an existing directory)");
        }
        Map<String, String> environment = new HashMap<>(environment(application.user()));
        environment.putAll(application.environment());
        environment.put(SocketOwners.MARK, application.name());
        var inside = new SandboxLauncher(prefix(application.user()), environment, application.folder());
        Path log = folder.log(application);
        // What an application says is for nobody else on this machine.
        PrivateFiles.open(log, CREATE, WRITE).close();
        Process process = inside.command(application.command())
                .redirectOutput(log.toFile())
                .start();
        applications.add(new SandboxedApplication(application, process, log, way, inside));
    }

    private Map<String, String> environment(String user) throws IOException {
        UnixAccount account = user.isEmpty() ? UnixAccount.own() : UnixAccount.of(user);
        Map<String, String> environment = new HashMap<>(trust);
        environment.putAll(
                Map.of("PATH", SandboxInit.PATH, "LANG", "C.UTF-8", "HOME", account.home(), "USER", account.name()));
        return environment;
    }

    /** Waits until each application is ready, has ended, or has used up its patience. */
    public List<ApplicationState> awaitReady() throws IOException, InterruptedException {
        List<ApplicationState> states = new ArrayList<>();
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<ApplicationState> state : each.invokeAll(applications.stream()
                    .map(application -> (Callable<ApplicationState>) application::await)
                    .toList())) {
                states.add(state.get());
            }
            return states;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    /**
     * A way in, for synthetic clients and drivers of databases: what connects there arrives inside. Nothing gets out by
     * it that was not asked from here.
     *
     * @param inside an address in the bubble; one without its number is looked up there
     * @return an address on this machine's loopback, good until the bubble is closed
     */
    public InetSocketAddress entrance(InetSocketAddress inside) throws IOException {
        SandboxPortForward entrance = SandboxPortForward.open(way, inside);
        entrances.add(entrance);
        return entrance.address();
    }

    /** All that would have left until now, in the order in which it began, datagrams last. */
    public List<EgressCall> calls() throws IOException {
        return way.sightings().calls();
    }

    /**
     * What somebody should look at before a failover: of calls, names, resolvers and applications. Waits for these as
     * {@link #awaitReady} does.
     */
    public List<ReadinessFinding> findings() throws IOException, InterruptedException {
        List<ApplicationState> states = awaitReady();
        Map<String, Set<String>> missing = new LinkedHashMap<>();
        for (SandboxedApplication application : applications) {
            missing.put(application.name(), application.logEnd().missingVariables());
        }
        List<ReadinessFinding> findings =
                new ArrayList<>(SandboxFindings.of(settings, way.sightings(), states, missing));
        findings.addAll(PinnedNames.in(hosts, settings));
        return findings;
    }

    /** Ends everything in it at once, and removes what it has left. */
    @Override
    public void close() {
        try {
            keeper.end();
            for (SandboxPortForward entrance : entrances) {
                entrance.close();
            }
            folder.remove();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove the sandbox directory " + folder.path(), e);
        }
    }

    /**
     * The bubbles that are open, of all processes of this user, for who wants to look into one.
     *
     * @param folder as in {@link SandboxSettings}
     * @return each one's folder, and what stands before a command so that it runs inside, such as a shell
     */
    public static Map<Path, List<String>> opened(Path folder) throws IOException {
        Map<Path, List<String>> prefixes = new TreeMap<>();
        for (var each : SandboxDirectory.open(folder).entrySet()) {
            prefixes.put(each.getKey(), SandboxInit.prefix(SandboxInit.first(each.getValue()), ""));
        }
        return prefixes;
    }

    /**
     * Removes what is left of bubbles whose owners have died; those of the living stay.
     *
     * @param folder as in {@link SandboxSettings}
     * @return the folders that were removed
     */
    public static List<Path> sweep(Path folder) throws IOException {
        return SandboxDirectory.sweep(folder);
    }
}
