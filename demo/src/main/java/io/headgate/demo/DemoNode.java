package io.headgate.demo;

import io.headgate.cli.AdminClient;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.yaml.Json;
import io.headgate.node.status.NodeStatus;
import io.headgate.pki.AddressText;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** One of the demo's nodes: a {@code headgate run} child process. Guarded by itself. */
final class DemoNode implements DemoPart {
    private final String name;
    private final DemoProcess process;
    private final AdminClient admin;

    /** Null while it does not answer. */
    private volatile @Nullable RowCells status;

    /** By the processes before this one. */
    private long retriesBefore;

    /**
     * A node that does not run yet.
     *
     * @param file the node's own; its log and its data are kept beside it
     * @param admin where it answers
     * @param token null if it needs none
     */
    DemoNode(String name, Path file, InetSocketAddress admin, @Nullable String token) {
        this.name = name;
        process = new DemoProcess(List.of(DemoNodeCommand.NAME, file.toString()), file.resolveSibling(name + ".log"));
        this.admin =
                new AdminClient(new EndpointAddress(AddressText.of(admin.getAddress()), admin.getPort()), null, token);
    }

    @Override
    public String name() {
        return name;
    }

    /** Whether it only keeps the store. */
    boolean isWitness() {
        return name.equals("witness");
    }

    /** What it says of itself. */
    Path log() {
        return process.log();
    }

    @Override
    public boolean running() {
        return process.isRunning();
    }

    @Override
    public void start() throws IOException {
        process.start();
    }

    @Override
    public synchronized void stop() {
        process.stop();
        retriesBefore = retries();
        status = null;
    }

    /** Asks it how it is. */
    void look() {
        RowCells answered = null;
        try {
            AdminClient.Reply reply = admin.get("/status");
            answered =
                    reply.status() == 200 ? RowCells.of(NodeStatus.RELATION, Json.read(reply.body(), Map.class)) : null;
        } catch (IOException | JacksonException _) {
            // It is not there, or a witness, which has no status.
        }
        synchronized (this) {
            status = process.isRunning() ? answered : null;
        }
    }

    /** What it said last; null if it does not answer, or serves no clients. */
    @Nullable
    RowCells status() {
        return status;
    }

    /** The revision that it serves; 0 for none. */
    long revision() {
        RowCells seen = status;
        RowCells inForce = seen == null ? null : seen.part("configuration");
        return inForce == null ? 0 : inForce.count("revision");
    }

    /** Tries after the first, since the demo began. */
    synchronized long retries() {
        RowCells seen = status;
        return retriesBefore
                + (seen == null
                        ? 0
                        : seen.rows("routes").stream()
                                .mapToLong(route -> route.count("retries"))
                                .sum());
    }
}
