package io.headgate.server.testing;

import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Debian's etcd with one member and its defaults.
 *
 * @param endpoint where it serves clients, once it does
 */
public record ServedEtcd(StoreMemberProcess process, String endpoint) implements AutoCloseable {
    /** Starts one whose folder is {@code etcd} in this one; skips the test if {@code verify} could not install it. */
    public static ServedEtcd in(Path folder) throws IOException {
        Counterparts.require("etcd");
        return start(folder);
    }

    /** The same outside of tests: where there is no etcd this fails. */
    static ServedEtcd start(Path folder) throws IOException {
        // Ports that no outgoing connection is given.
        String endpoint = "127.0.0.1:" + FreePorts.next();
        String client = "http://" + endpoint;
        String peer = "http://127.0.0.1:" + FreePorts.next();
        var process = new StoreMemberProcess(
                "etcd",
                List.of(
                        "etcd",
                        "--name=real",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=real=" + peer),
                folder.resolve("etcd.log"));
        process.start();
        return new ServedEtcd(process, endpoint);
    }

    @Override
    public void close() {
        process.close();
    }
}
