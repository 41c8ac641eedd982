package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.tls.ManagedCertificates;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A proxy with the listeners {@code plain} and {@code secure}, configured in YAML, and clients for both. */
final class TlsTestbed implements AutoCloseable {
    /** The key of a listener that serves a file for {@code *.example.com}, with the subject {@code CN=file}. */
    static final String FILE = "certificates: [{ cert: DIR/file.pem }]";

    private final Path directory;
    private final Queue<ProxyEvent> events = new ConcurrentLinkedQueue<>();
    private final Proxy proxy = new Proxy(TestWorkers.orElse(2), IoTransport.AUTO, events::add);
    private final SnapshotCompiler compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
    private final int httpPort = FreePorts.next();
    private final int httpsPort = FreePorts.next();
    private String pools = "";
    private long revision;

    TlsTestbed(Path directory) throws Exception {
        this.directory = directory;
        CertifiedKey file = certificate("file", "*.example.com");
        Files.writeString(directory.resolve("file.pem"), file.certificatesPem() + file.keyPem());
    }

    static CertifiedKey certificate(String subject, String name) throws GeneralSecurityException {
        return CertificateIssuer.selfSigned(
                subject, List.of(name), Instant.now().minusSeconds(60), Duration.ofDays(90));
    }

    /**
     * Loads or reloads the configuration. {@code DIR} stands for the directory, and {@code OK} for routes that respond.
     *
     * @param plain more keys of the http listener, and {@code secure} of the https listener, in flow style
     */
    void serve(String plain, String secure, String hosts) throws Exception {
        String text = """
                listeners:
                  plain: { bind: "127.0.0.1:%d", %s }
                  secure: { bind: "127.0.0.1:%d", protocol: https, %s }
                pools: { %s }
                hosts:
                """.formatted(httpPort, plain, httpsPort, secure, pools) + hosts.indent(2);
        ConfigResult result = ConfigReader.read(
                "front.yaml",
                text.replace("OK", "routes: [{ respond: { status: 200, body: served } }]")
                        .replace("DIR", directory.toString()));
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        proxy.swap(compiler.compile(valid.configuration(), ++revision));
    }

    /** Sets the pools of the next configuration, in flow style. */
    void pools(String entries) {
        pools = entries;
    }

    ManagedCertificates managed() {
        return proxy.managedCertificates();
    }

    ListenerStats stats() {
        return proxy.stats().listener("secure");
    }

    /** Returns the explanations of the rejected client certificates that the proxy has reported. */
    List<String> rejections() {
        return events.stream()
                .flatMap(event -> event instanceof ProxyEvent.ClientRejected rejected
                        ? Stream.of(rejected.serverName() + ": " + rejected.problem())
                        : Stream.empty())
                .toList();
    }

    int httpPort() {
        return httpPort;
    }

    int httpsPort() {
        return httpsPort;
    }

    TlsTestClient plain() throws IOException {
        return new TlsTestClient(new Socket(InetAddress.getLoopbackAddress(), httpPort));
    }

    TlsTestClient connect(@Nullable String serverName) throws Exception {
        return connect(serverName, "http/1.1", /* identity= */ null);
    }

    /** Completes a handshake that accepts any certificate. */
    TlsTestClient connect(@Nullable String serverName, String protocol, @Nullable CertifiedKey identity)
            throws Exception {
        var socket = (SSLSocket) TlsTestClient.context(identity)
                .getSocketFactory()
                .createSocket(InetAddress.ofLiteral("127.0.0.1"), httpsPort);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(serverName == null ? List.of() : List.<SNIServerName>of(new SNIHostName(serverName)));
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return new TlsTestClient(socket);
    }

    /** Sends one request with {@code s_client}, and returns all that it prints. */
    String openSsl(String program, String host, String options) throws IOException {
        Counterparts.require(program);
        List<String> command = new ArrayList<>(List.of(program, "s_client", "-ign_eof", "-connect"));
        command.add("127.0.0.1:" + httpsPort);
        command.addAll(List.of(options.split(" ", -1)));
        Path request = Files.writeString(
                directory.resolve("request"), "GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(request.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
