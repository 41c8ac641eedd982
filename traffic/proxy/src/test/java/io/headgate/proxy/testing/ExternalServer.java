package io.headgate.proxy.testing;

import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real server that runs on a loopback port until it is closed. */
public final class ExternalServer implements RealEndpoint.Started {
    /** Long enough for a slow machine; nothing waits that long when all is well. */
    private static final long PATIENCE_SECONDS = 60;

    /** What it is started with, for a port. */
    public interface Arguments {
        List<String> of(int port) throws IOException;
    }

    private final Process process;
    private final InetSocketAddress address;

    private ExternalServer(Process process, InetSocketAddress address) {
        this.process = process;
        this.address = address;
    }

    /**
     * Starts it in this folder and waits until it takes connections; skipped when {@code verify} could not install it.
     */
    public static ExternalServer start(String program, Path folder, Arguments arguments) throws IOException {
        Counterparts.require(program);
        Path log = folder.resolve(program + ".log");
        InetSocketAddress address = FreePorts.nextAddress();
        List<String> command = new ArrayList<>(arguments.of(address.getPort()));
        command.addFirst(program);
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        var started = new ExternalServer(process, address);
        if (started.awaitsConnections()) {
            return started;
        }
        started.close();
        throw new AssertionError(program + " serves nothing: " + Files.readString(log));
    }

    /** False if it has ended or takes too long. */
    private boolean awaitsConnections() throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        try {
            while (System.nanoTime() - deadlineNanos < 0 && !process.waitFor(5, TimeUnit.MILLISECONDS)) {
                try (var _ = new Socket(address.getAddress(), address.getPort())) {
                    return true;
                } catch (ConnectException _) {
                    // Not yet.
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    /** Asks it to end, so that it can end what it has started itself. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }
}
