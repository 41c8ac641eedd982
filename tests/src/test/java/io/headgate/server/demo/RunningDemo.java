package io.headgate.server.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.server.testing.QuickJava;
import io.headgate.testkit.Await;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A demo in its own process, with its own directory for temporary files. */
record RunningDemo(Process process, Path log, Path temporary) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final List<String> ONE_ADDRESS = List.of("unshare", "-rn", "sh", "-ec", """
            ip link set lo up
            ip address del 127.0.0.1/8 dev lo
            ip address add 127.0.0.1/32 dev lo
            exec "$@"
            """, "sh");

    static RunningDemo start(Path directory, String arguments) throws IOException {
        return launch(directory, List.of(), List.of(), arguments);
    }

    /** Starts a demo that receives SIGHUP even if the tests run under nohup, whose children ignore it. */
    static RunningDemo startAsInATerminal(Path directory, String arguments) throws IOException {
        return launch(directory, List.of("env", "--default-signal=HUP"), List.of(), arguments);
    }

    /** Starts a demo on NIO, with 127.0.0.1 as the only IPv4 address. Skips the test without network namespaces. */
    static RunningDemo startAsOnMacOs(Path directory, String arguments) throws IOException, InterruptedException {
        assumeTrue(hasNamespaces(), "needs unshare, ip and user namespaces");
        return launch(directory, ONE_ADDRESS, List.of("-Dio.netty.transport.noNative=true"), arguments);
    }

    private static boolean hasNamespaces() throws InterruptedException {
        try {
            return new ProcessBuilder(ONE_ADDRESS).start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static RunningDemo launch(Path directory, List<String> starter, List<String> javaOptions, String arguments)
            throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Path log = directory.resolve("output");
        List<String> options = new ArrayList<>(javaOptions);
        options.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-cp", PackedClassPath.get()));
        List<String> command = new ArrayList<>(starter);
        command.addAll(QuickJava.headgate(options, arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new RunningDemo(process, log, temporary);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    /** Waits until the output matches, and returns the first group. */
    String await(String regex) throws Exception {
        Pattern pattern = Pattern.compile(regex);
        Await.until(
                TIMEOUT,
                () -> "the demo prints " + regex,
                () -> !process.isAlive() || pattern.matcher(output()).find());
        Matcher matcher = pattern.matcher(output());
        assertThat(matcher.find()).as(output()).isTrue();
        return matcher.group(1);
    }

    /** Waits for so many node processes, and returns them. */
    List<ProcessHandle> awaitNodes(int count) throws Exception {
        Await.until(TIMEOUT, () -> count + " nodes run", () -> !process.isAlive() || nodes().size() == count);
        List<ProcessHandle> nodes = nodes();
        assertThat(nodes).as(output()).hasSize(count);
        return nodes;
    }

    /** Returns the child processes, without those that are still being spawned and have used almost no CPU. */
    private List<ProcessHandle> nodes() {
        return process.children()
                .filter(child -> child.info().totalCpuDuration().orElse(TIMEOUT).toMillis() >= 100)
                .toList();
    }

    void assertExitCode(int expected) throws IOException, InterruptedException {
        assertThat(process.waitFor(TIMEOUT)).as(output()).isTrue();
        assertThat(process.exitValue()).as(output()).isEqualTo(expected);
    }

    /** Sends SIGTERM, which a demo handles like Ctrl-C, and checks that no process or file remains. */
    void assertStopsCleanly(int exitCode) throws IOException, InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        assertExitCode(exitCode);
        assertThat(children).isNotEmpty().noneMatch(ProcessHandle::isAlive);
        assertThat(temporary).isEmptyDirectory();
    }

    /** Returns the body of a successful response to a request with a bearer token. */
    static String get(String url, String token) throws IOException {
        var connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Authorization", "Bearer " + token);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
