package io.headgate.nftables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Test machines: network namespaces on one link, isolated from the host that runs the test.
 *
 * <pre>
 *   hgk123-client    hgk123-balancer    hgk123-east-1  ...
 *   eth0 .1          eth0 .2            eth0 .3                 10.77.0.0/24 and fd77::/64
 *        |                |                |
 *        +----------------+--- br0 --------+--- ...             in hgk123-switch
 * </pre>
 *
 * <p>The number is this process's id and a count. A socket, or a program, belongs to the namespace in which the thread
 * was that opened or started it: {@link #in} runs something on a thread that is there.
 */
public final class Namespaces implements AutoCloseable {
    private static final MethodHandle OPEN =
            function("open", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    private static final MethodHandle SETNS =
            function("setns", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    private static final MethodHandle CLOSE =
            function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

    private static final Pattern NAME = Pattern.compile("hgk(\\d+)x\\d+-.*");

    private static int count;

    private final String prefix;
    private final List<String> hosts;

    private Namespaces(String prefix, List<String> hosts) {
        this.prefix = prefix;
        this.hosts = hosts;
    }

    @SuppressWarnings("restricted") // the JDK has no other way into a namespace
    private static MethodHandle function(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }

    /**
     * Makes them.
     *
     * @throws IOException if it may not: nothing is left then
     */
    public static synchronized Namespaces create(String... hosts) throws IOException {
        removeLeftovers();
        var made = new Namespaces("hgk" + ProcessHandle.current().pid() + "x" + count++ + "-", List.of(hosts));
        try {
            made.build();
            return made;
        } catch (IOException failed) {
            made.close();
            throw failed;
        }
    }

    /** Removes what processes have made that are not there any more. */
    private static void removeLeftovers() throws IOException {
        for (String namespace : names()) {
            Matcher matcher = NAME.matcher(namespace);
            if (matcher.matches()
                    && ProcessHandle.of(Long.parseLong(matcher.group(1))).isEmpty()) {
                run("ip", "netns", "del", namespace);
            }
        }
    }

    /** The first word of each line: {@code ip netns list} adds an id that some have. */
    private static List<String> names() throws IOException {
        return run("ip", "netns", "list")
                .lines()
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    private void build() throws IOException {
        String hub = prefix + "switch";
        run("ip", "netns", "add", hub);
        run("ip", "-n", hub, "link", "add", "br0", "type", "bridge");
        run("ip", "-n", hub, "link", "set", "br0", "up");
        for (int i = 0; i < hosts.size(); i++) {
            String namespace = prefix + hosts.get(i);
            run("ip", "netns", "add", namespace);
            run("ip", "-n", hub, "link", "add", "port" + i, "type", "veth", "peer", "name", "eth0", "netns", namespace);
            run("ip", "-n", hub, "link", "set", "port" + i, "master", "br0", "up");
            run("ip", "-n", namespace, "address", "add", address(hosts.get(i)) + "/24", "dev", "eth0");
            run("ip", "-n", namespace, "address", "add", address6(hosts.get(i)) + "/64", "dev", "eth0", "nodad");
            run("ip", "-n", namespace, "link", "set", "lo", "up");
            run("ip", "-n", namespace, "link", "set", "eth0", "up");
        }
    }

    /** Its IPv4 address. */
    public String address(String host) {
        return "10.77.0." + (hosts.indexOf(host) + 1);
    }

    /** Its IPv6 address. */
    public String address6(String host) {
        return "fd77::" + (hosts.indexOf(host) + 1);
    }

    /** Runs a program on a host to its end, and gives what it said. */
    public String exec(String host, String... command) throws IOException {
        List<String> there = new ArrayList<>(List.of("ip", "netns", "exec", prefix + host));
        there.addAll(List.of(command));
        return run(there.toArray(String[]::new));
    }

    /** Calls {@code task} on a thread that is on {@code host}; sockets it opens stay there. */
    public <T> T in(String host, Callable<T> task) throws Exception {
        var future = new FutureTask<>(() -> {
            enter(host);
            return task.call();
        });
        Thread.ofPlatform().name("test-" + host).start(future);
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    private void enter(String host) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment path = arena.allocateFrom("/run/netns/" + prefix + host);
            int file = (int) OPEN.invokeExact(path, /* O_RDONLY= */ 0);
            int result = (int) SETNS.invokeExact(file, /* CLONE_NEWNET= */ 0x4000_0000);
            int closed = (int) CLOSE.invokeExact(file);
            if (result != 0 || closed != 0) {
                throw new IOException("setns " + prefix + host + ": " + result);
            }
        } catch (IOException | RuntimeException | Error failed) {
            throw failed;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Override
    public void close() throws IOException {
        for (String namespace : names()) {
            if (namespace.startsWith(prefix)) {
                run("ip", "netns", "del", namespace);
            }
        }
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var output = process.getInputStream()) {
            process.getOutputStream().close();
            String said = new String(output.readAllBytes(), UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(List.of(command) + ": " + said.strip());
            }
            return said;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }
}
