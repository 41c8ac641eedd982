package io.headgate.testkit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates loopback ports for test servers whose configuration must name a specific port. Each port is handed out
 * once, because it stays free until its server starts, which may be after the next allocation. None is in the kernel's
 * ephemeral range, where an outgoing connection could take it while its server is down. Thread-safe.
 */
public final class FreePorts {
    /** None is lower. */
    public static final int FIRST = 10_000;

    /** Test processes run beside each other, so each has a part of its own. */
    private static final int PARTS = 10;

    static final int SIZE = 2_000;

    /** A part is of who listens at its first port. */
    private static final ServerSocket CLAIM = claim();

    private static final int OWN = CLAIM.getLocalPort();

    /** Not where the last run began: what it left behind may not have ended yet. */
    private static final AtomicInteger GIVEN =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 97 % SIZE));

    private FreePorts() {}

    /** One where nobody listens, nor waits for datagrams. */
    public static int next() {
        for (int tried = 0; tried < SIZE; tried++) {
            int port = OWN + GIVEN.getAndIncrement() % SIZE;
            if (isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
                return port;
            }
        }
        throw new IllegalStateException("ports " + OWN + " to " + (OWN + SIZE - 1) + " are all taken");
    }

    /** The same, with the address of loopback. */
    public static InetSocketAddress nextAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), next());
    }

    private static ServerSocket claim() {
        for (int part = 0; part < PARTS; part++) {
            try {
                return new ServerSocket(FIRST + part * SIZE, /* backlog= */ 1, InetAddress.getLoopbackAddress());
            } catch (IOException _) {
                // Another process has it.
            }
        }
        throw new IllegalStateException("all " + PARTS + " parts of the ports from " + FIRST + " on are taken");
    }

    /**
     * The probe does not listen. A process that another thread is starting holds a copy of it for a moment, and a
     * listening copy would keep the caller from binding the port.
     */
    private static boolean isFree(InetSocketAddress address) {
        try (var socket = new Socket();
                var _ = new DatagramSocket(address)) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
