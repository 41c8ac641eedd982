package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.nftables.Namespaces;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.util.concurrent.Callable;

/**
 * Two hosts in network namespaces: {@code site}, on which sandboxes are opened, and {@code outside}, which it can
 * reach. Neither has a route to the machine that runs the test, so only the test sees traffic that leaks from a
 * sandbox.
 */
public record IsolatedTestNetwork(Namespaces network) implements AutoCloseable {
    private static final String COUNTER =
            "table inet edge { counter arrived {}; chain every { type filter hook prerouting"
                    + " priority -300; meta l4proto { tcp, udp, icmp } counter name arrived; }; }";

    /** Skips the test where {@code verify} could not install them. */
    static void requirePrograms() {
        Counterparts.require("ip", "nft", "curl", "h2load", "/usr/bin/python3");
    }

    /** What a program says until it ends. */
    static String output(String... command) throws IOException {
        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(program.getInputStream().readAllBytes(), UTF_8);
    }

    public static IsolatedTestNetwork create() throws IOException {
        requirePrograms();
        var outside = new IsolatedTestNetwork(machines());
        outside.network.exec("outside", "nft", COUNTER);
        // What is for nobody else goes there too.
        outside.network.exec("site", "ip", "route", "add", "default", "via", outside.address());
        return outside;
    }

    private static Namespaces machines() {
        try {
            return Namespaces.create("site", "outside");
        } catch (IOException refused) {
            return abort("no network namespaces: " + refused.getMessage());
        }
    }

    public String address() {
        return network.address("outside");
    }

    /** Calls {@code task} on the machine that has bubbles. */
    public <T> T on(Callable<T> task) throws Exception {
        return network.in("site", task);
    }

    /** How many packets have reached the other machine. */
    public long arrived() throws IOException {
        String counter = network.exec("outside", "nft", "list", "counter", "inet", "edge", "arrived");
        return Long.parseLong(counter.replaceAll("(?s).*packets (\\d+).*", "$1"));
    }

    /** The other machine is there, and would hear of everything. */
    public void assertThatItIsReachedWithoutABubble() throws Exception {
        long before = arrived();
        network.exec("site", "bash", "-c", "echo hello >/dev/udp/" + address() + "/9");
        assertThat(arrived()).isGreaterThan(before);
    }

    @Override
    public void close() throws IOException {
        network.close();
    }
}
