package io.headgate.failover.stores;

import io.headgate.etcd.EtcdServer;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.etcd.snapshot.EtcdSnapshot;
import io.headgate.replica.BackupRestore;
import io.headgate.store.BackupReader;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Keyspace;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The main class of a child process that serves a backup as a single-member store until its standard input closes.
 * {@link QuorumDataStore} starts it, in a network namespace if there is one. The data is in a scratch page file beside
 * the backup, and no write is durable.
 */
final class BackupServer {
    static final String REVISION = "revision=";
    static final String ADDRESS = "address=";

    private BackupServer() {}

    /**
     * Runs the server.
     *
     * @param arguments the backup, which is deleted when it has been read, an address and a port
     */
    public static void main(String[] arguments) throws IOException {
        Path backup = Path.of(arguments[0]);
        var listen = new InetSocketAddress(InetAddress.ofLiteral(arguments[1]), Integer.parseInt(arguments[2]));
        try (BackupRestore scratch = BackupRestore.open(backup.resolveSibling("store"))) {
            Keyspace keyspace = scratch.keyspace();
            read(backup, keyspace);
            Files.delete(backup);
            // The clients of a rehearsal get only an endpoint, and no login.
            keyspace.disableAuth();
            try (var member = new EphemeralMember(keyspace);
                    EtcdServer server = EtcdServer.start(member, EtcdServerSettings.at(listen))) {
                String host = arguments[1].contains(":") ? "[" + arguments[1] + "]" : arguments[1];
                System.out.println(REVISION + keyspace.revision());
                System.out.println(ADDRESS + host + ":" + server.address().getPort());
                while (System.in.read() >= 0) {
                    // The parent sends nothing, and closes the pipe to stop this process.
                }
            }
        }
    }

    private static void read(Path backup, Keyspace target) throws IOException {
        if (EtcdSnapshot.isOne(backup)) {
            EtcdSnapshot.read(backup, target, _ -> {});
            return;
        }
        try (InputStream from = Files.newInputStream(backup)) {
            BackupReader.read(from, target);
        }
    }
}
