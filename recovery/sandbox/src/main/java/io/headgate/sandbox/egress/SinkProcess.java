package io.headgate.sandbox.egress;

import io.headgate.pki.CertifiedKey;
import io.headgate.pki.Issuer;
import io.headgate.sandbox.model.BubbleFolder;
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
 * What stands at the edge of a bubble: a process inside that answers for the rest of the world. It ends with the
 * bubble.
 */
public final class SinkProcess {
    private static final int BACKLOG = 1_024;
    /** At a time; others wait until the kernel lets them in. */
    private static final int MAX_CONVERSATIONS = 500;

    private final SinkSettings settings;
    private final SinkNames names;
    private final SinkKeys keys;
    private final Transcript transcript = new Transcript();
    private final Datagrams datagrams = new Datagrams();
    private final Semaphore room = new Semaphore(MAX_CONVERSATIONS);

    private SinkProcess(SinkSettings settings, Issuer authority) {
        this.settings = settings;
        names = new SinkNames(settings.names());
        keys = new SinkKeys(authority);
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
        var folder = new BubbleFolder(Path.of(arguments[0]));
        try (var in = new DataInputStream(Files.newInputStream(folder.sinkSettings()))) {
            CertifiedKey authority = CertifiedKey.read(folder.authority(), folder.authorityKey());
            new SinkProcess(SinkSettings.read(in), Issuer.of(authority)).open(folder);
        }
        System.out.println(BubbleFolder.READY);
        Thread.currentThread().join();
    }

    private void open(BubbleFolder folder) throws IOException {
        at(InetAddress.ofLiteral("127.0.0.1"));
        try {
            at(InetAddress.ofLiteral("::1"));
        } catch (IOException _) {
            // This machine has no IPv6.
        }
        var door = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        door.bind(UnixDomainSocketAddress.of(folder.door()));
        start(() -> new SinkDoor(names, this::sightings).serve(door));
    }

    private void at(InetAddress address) throws IOException {
        var calls = new ServerSocket(BubbleNetwork.SINK_PORT, BACKLOG, address);
        start(() -> take(calls));
        var strays = new DatagramSocket(BubbleNetwork.SINK_PORT, address);
        start(() -> datagrams.take(strays));
        resolve(address, BubbleNetwork.RESOLVER_PORT, new NameServer(names, transcript, /* isOwn= */ true));
        resolve(address, BubbleNetwork.OTHER_RESOLVERS_PORT, new NameServer(names, transcript, /* isOwn= */ false));
    }

    private static void resolve(InetAddress address, int port, NameServer server) throws IOException {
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
            Callers.Caller caller = Callers.of("tcp", (InetSocketAddress) socket.getRemoteSocketAddress());
            new Conversation(settings, names, keys, transcript, caller).hold(socket);
        } catch (IOException _) {
            // The caller went.
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } finally {
            room.release();
        }
    }

    private Sightings sightings() throws IOException {
        List<OutsideCall> strays = datagrams.calls(KernelCounts.of(BubbleNetwork.DATAGRAMS), names);
        // What has been refused while something started is answered by now.
        Map<InetSocketAddress, Long> refused = KernelCounts.of(BubbleNetwork.REFUSALS);
        List<InetSocketAddress> silent = refused.keySet().stream()
                .filter(address -> !SocketRow.isListening(address))
                .toList();
        return transcript.sightings(strays, silent);
    }
}
