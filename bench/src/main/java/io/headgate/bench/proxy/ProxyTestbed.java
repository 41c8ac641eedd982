package io.headgate.bench.proxy;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The shared setup of proxy benchmarks: a temporary directory with the certificate and the load generators' OpenSSL
 * settings, and the running backend. Closing it stops the backend and deletes the directory; the caller closes the
 * subjects first. A benchmark that is ended by a signal stops its servers but leaves the directory with their logs.
 */
public final class ProxyTestbed implements AutoCloseable {
    public static final int SUBJECT_CORE = 0;
    public static final int LOAD_CORE = 1;

    private final Path folder;
    private final BenchCertificate certificate;
    private final NginxBackend backend;
    private @Nullable BenchTokens tokens;
    private boolean measuresHttp3;
    private int started;

    private ProxyTestbed(Path folder, BenchCertificate certificate, NginxBackend backend) {
        this.folder = folder;
        this.certificate = certificate;
        this.backend = backend;
    }

    /** A subject that runs. */
    public record Running(ProxySubject subject, ProxyEnvironment site, ServerProcess server) implements AutoCloseable {
        @Override
        public void close() {
            server.close();
        }
    }

    /**
     * Makes the folder and starts the backend.
     *
     * @throws BenchFailure on a machine with one core, where load and subject cannot be told apart
     */
    public static ProxyTestbed open() throws IOException, InterruptedException {
        return open(/* connections= */ 16_384);
    }

    /** The same with a backend that can hold so many connections. */
    static ProxyTestbed open(int connections) throws IOException, InterruptedException {
        requireTwoCores();
        var folder = Files.createTempDirectory("headgate-bench");
        try {
            var certificate = BenchCertificate.create(folder);
            // The client offers one suite and one group, so that every subject does the same arithmetic.
            Files.writeString(folder.resolve("openssl.cnf"), """
                    openssl_conf = load
                    # The default of the environment variable.
                    TLS_GROUP = X25519
                    [load]
                    ssl_conf = ssl
                    [ssl]
                    system_default = tls
                    [tls]
                    MinProtocol = TLSv1.3
                    Ciphersuites = TLS_AES_128_GCM_SHA256
                    Groups = $ENV::TLS_GROUP
                    """);
            return new ProxyTestbed(
                    folder,
                    certificate,
                    NginxBackend.start(Files.createDirectory(folder.resolve("backend")), LOAD_CORE, connections));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            ScratchDirectory.delete(folder);
            throw failure;
        }
    }

    private static void requireTwoCores() {
        if (Runtime.getRuntime().availableProcessors() < 2) {
            throw new BenchFailure("processors: 1 (expected: one for the subject and one for load and backend)");
        }
    }

    /**
     * Confines this program, which is the load, to its core. What it starts from now on is confined too, unless told
     * otherwise.
     */
    public static void confineLoad() throws IOException, InterruptedException {
        requireTwoCores();
        var self = Long.toString(ProcessHandle.current().pid());
        ExternalCommand.output("taskset", "--all-tasks", "--cpu-list", "--pid", Integer.toString(LOAD_CORE), self);
    }

    NginxBackend backend() {
        return backend;
    }

    BenchCertificate certificate() {
        return certificate;
    }

    /** Returns the issuer of tokens, which the first call creates. */
    BenchTokens tokens() throws IOException {
        if (tokens == null) {
            tokens = BenchTokens.create(certificate);
        }
        return tokens;
    }

    /** Gives the subjects that start from now on a port for HTTP/3. */
    void enableHttp3() {
        measuresHttp3 = true;
    }

    Path folder() {
        return folder;
    }

    /** What to add to the environment of a load generator. */
    Map<String, String> loadEnvironment() {
        return Map.of("OPENSSL_CONF", folder.resolve("openssl.cnf").toString());
    }

    /** A folder and two free ports for one start of a server that has to hold that many client connections. */
    ProxyEnvironment newSite(String name, int connections) throws IOException {
        started++;
        var own = Files.createDirectory(folder.resolve(name + "-" + started));
        List<Integer> ports = BenchPorts.free(3);
        return new ProxyEnvironment(
                own,
                ports.get(0),
                ports.get(1),
                measuresHttp3 ? ports.get(2) : 0,
                backend.port(),
                backend.http2Port(),
                certificate,
                connections);
    }

    /** Starts a subject on its core and waits for its first answer. */
    Running start(ProxySubject subject, int connections) throws IOException, InterruptedException {
        return start(subject, connections, /* cores= */ 1);
    }

    /** The same with so many cores, of which the second is the load's. */
    public Running start(ProxySubject subject, int connections, int cores) throws IOException, InterruptedException {
        var site = subject.place(newSite(subject.name(), connections));
        var launch = subject.configure(site).onCores(SUBJECT_CORE, cores);
        var server = ServerProcess.start(subject.name(), launch, site.folder().resolve("log"));
        try {
            server.awaitAnswer(site.httpPort(), NginxBackend.Body.SMALL.path());
        } catch (IOException | InterruptedException | RuntimeException failure) {
            server.close();
            throw failure;
        }
        return new Running(subject, site, server);
    }

    @Override
    public void close() throws IOException {
        backend.close();
        ScratchDirectory.delete(folder);
    }
}
