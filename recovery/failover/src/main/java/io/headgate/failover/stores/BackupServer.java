package io.headgate.failover.stores;

import io.headgate.etcd.EtcdServer;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.etcd.snapshot.EtcdSnapshot;
import io.headgate.store.BackupReader;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Keyspace;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The main class of a child process that serves a backup as a single-member in-memory store until its standard input
 * closes. {@link QuorumDataStore} starts it, in a network namespace if there is one.
 */
final class BackupServer {
    static final String REVISION = "revision=";
    static final String ADDRESS = "address=";

    private BackupServer() {}

    /**
     * Serves.
     *
     * @param arguments the backup, which is removed when it has been read, an address and a port
     */
    public static void main(String[] arguments) throws IOException {
        Path backup = Path.of(arguments[0]);
        var listen = new InetSocketAddress(InetAddress.ofLiteral(arguments[1]), Integer.parseInt(arguments[2]));
        Keyspace keyspace = read(backup);
        Files.delete(backup);
        try (var member = new EphemeralMember(keyspace);
                EtcdServer server = EtcdServer.start(member, EtcdServerSettings.at(listen))) {
            String host = arguments[1].contains(":") ? "[" + arguments[1] + "]" : arguments[1];
            System.out.println(REVISION + keyspace.revision());
            System.out.println(ADDRESS + host + ":" + server.address().getPort());
            while (System.in.read() >= 0) {
                // Whoever holds the other end has nothing to say, and lets go in the end.
            }
        }
    }

    private static Keyspace read(Path backup) throws IOException {
        if (EtcdSnapshot.isOne(backup)) {
            return switch (EtcdSnapshot.read(backup, Runtime.getRuntime().maxMemory() / 2, _ -> {})) {
                case EtcdSnapshot.Contents.Whole whole -> whole.keyspace();
                case EtcdSnapshot.Contents.TooLarge(var bytes) ->
                    throw new IOException(
                            "the backup (" + bytes + " bytes) does not fit in the heap. Raise the heap size.");
            };
        }
        try (InputStream from = new BufferedInputStream(Files.newInputStream(backup))) {
            return BackupReader.read(from).keyspace();
        }
    }
}
