package io.headgate.sandbox.egress;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.sandbox.model.SandboxDirectory;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The main class of the process inside a sandbox that answers and records all outbound traffic in place of the outside
 * world. It exits with the sandbox.
 */
public final class EgressStub {
    private static final int BACKLOG = 1_024;
    /** At a time; others wait until the kernel lets them in. */
    private static final int MAX_CONVERSATIONS = 500;

    private final EgressStubSettings settings;
    private final SandboxNameTable names;
    private final StubCertificates keys;
    private final EgressRecorder transcript = new EgressRecorder();
    private final EgressDatagrams datagrams = new EgressDatagrams();
    private final Semaphore room = new Semaphore(MAX_CONVERSATIONS);

    private EgressStub(EgressStubSettings settings, CertificateIssuer authority) {
        this.settings = settings;
        names = new SandboxNameTable(settings.names());
        keys = new StubCertificates(authority);
    }

    /** Something that goes on until the process ends. */
    @FunctionalInterface
    private interface Duty {
        void run() throws Exception;
    }

    /**
     * Serves until the process ends. A line on standard output says from when on.
     *
     * @param arguments the bubble's folder
     */
    public static void main(String[] arguments) throws Exception {
        var folder = new SandboxDirectory(Path.of(arguments[0]));
        try (var in = new DataInputStream(Files.newInputStream(folder.sinkSettings()))) {
            CertifiedKey authority = CertifiedKey.read(folder.authority(), folder.authorityKey());
            new EgressStub(EgressStubSettings.read(in), CertificateIssuer.of(authority)).open(folder);
        }
        System.out.println(SandboxDirectory.READY);
        Thread.currentThread().join();
    }

    private void open(SandboxDirectory folder) throws IOException {
        at(InetAddress.ofLiteral("127.0.0.1"));
        try {
            at(InetAddress.ofLiteral("::1"));
        } catch (IOException _) {
            // This machine has no IPv6.
        }
        var door = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        door.bind(UnixDomainSocketAddress.of(folder.door()));
        start(() -> new EgressControlServer(names, this::sightings).serve(door));
    }

    private void at(InetAddress address) throws IOException {
        var calls = new ServerSocket(SandboxNetworkRules.SINK_PORT, BACKLOG, address);
        start(() -> take(calls));
        var strays = new DatagramSocket(SandboxNetworkRules.SINK_PORT, address);
        start(() -> datagrams.take(strays));
        resolve(address, SandboxNetworkRules.RESOLVER_PORT, new SandboxDnsServer(names, transcript, /* isOwn= */ true));
        resolve(
                address,
                SandboxNetworkRules.OTHER_RESOLVERS_PORT,
                new SandboxDnsServer(names, transcript, /* isOwn= */ false));
    }

    private static void resolve(InetAddress address, int port, SandboxDnsServer server) throws IOException {
        var datagrams = new DatagramSocket(port, address);
        start(() -> server.serve(datagrams));
        var connections = new ServerSocket(port, BACKLOG, address);
        start(() -> server.serve(connections));
    }

    /** A duty that fails ends the process: who opened the bubble hears of that, and an application does not hang. */
    private static void start(Duty duty) {
        Thread.ofPlatform().start(() -> {
            try {
                duty.run();
            } catch (Exception e) {
                e.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        });
    }

    private void take(ServerSocket server) throws IOException, InterruptedException {
        while (true) {
            room.acquire();
            Socket socket = server.accept();
            Thread.ofVirtual().start(() -> hold(socket));
        }
    }

    private void hold(Socket socket) {
        try (socket) {
            SocketOwners.Caller caller = SocketOwners.of("tcp", (InetSocketAddress) socket.getRemoteSocketAddress());
            new EgressConnection(settings, names, keys, transcript, caller).hold(socket);
        } catch (IOException _) {
            // The caller went.
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } finally {
            room.release();
        }
    }

    private EgressLog sightings() throws IOException {
        List<EgressCall> strays = datagrams.calls(EgressCounters.of(SandboxNetworkRules.DATAGRAMS), names);
        // What has been refused while something started is answered by now.
        Map<InetSocketAddress, Long> refused = EgressCounters.of(SandboxNetworkRules.REFUSALS);
        List<InetSocketAddress> silent = refused.keySet().stream()
                .filter(address -> !ProcNetSocket.isListening(address))
                .toList();
        return transcript.sightings(strays, silent);
    }
}
