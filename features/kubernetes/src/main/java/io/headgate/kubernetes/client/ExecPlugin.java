package io.headgate.kubernetes.client;

import io.headgate.apiclient.JsonApiClient;
import io.headgate.base.ErrorText;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;

/** The program of a kubeconfig's {@code exec} entry, run without a terminal and with bounded time and output. */
final class ExecPlugin {
    /** Cloud providers' plugins start an interpreter and call an identity service, which takes a few seconds. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A token, or a key with its certificate chain, is a few KiB. */
    static final int MAX_OUTPUT_BYTES = 1 << 20;

    private static final List<String> API_VERSIONS =
            List.of("client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1");

    /** The wait for the error output of a plugin that has exited. A child process may keep the pipe open. */
    private static final Duration STDERR_GRACE = Duration.ofSeconds(1);

    private final Path kubeconfig;
    private final KubeconfigPolicy policy;
    private final Duration timeout;
    private final String apiVersion;
    private final String installHint;
    private final List<String> command = new ArrayList<>();
    private final Map<String, String> environment = new LinkedHashMap<>();

    /**
     * Validates an {@code exec} entry.
     *
     * @throws IOException if the entry is invalid, or the policy forbids it
     */
    ExecPlugin(Path kubeconfig, JsonNode exec, KubeconfigPolicy policy, Duration timeout) throws IOException {
        this.kubeconfig = kubeconfig;
        this.policy = policy;
        this.timeout = timeout;
        apiVersion = exec.path("apiVersion").asString("");
        installHint = exec.path("installHint").asString("");
        String program = exec.path("command").asString("");
        if (program.isEmpty() || program.indexOf(0) >= 0) {
            throw invalid("command is missing or invalid (expected: the name or path of a program)");
        }
        if (!API_VERSIONS.contains(apiVersion)) {
            throw invalid("apiVersion: \"" + apiVersion + "\" (expected: " + String.join(" or ", API_VERSIONS) + ")");
        }
        if (exec.path("interactiveMode").asString("").equals("Always")) {
            throw invalid("interactiveMode: Always (expected: Never or IfAvailable). Plugins run without a terminal.");
        }
        boolean isInPath = policy instanceof KubeconfigPolicy.Unrestricted && program.indexOf('/') < 0;
        command.add(
                isInPath
                        ? program
                        : kubeconfig
                                .toAbsolutePath()
                                .resolveSibling(program)
                                .normalize()
                                .toString());
        exec.path("args").forEach(argument -> command.add(argument.asString("")));
        for (JsonNode variable : exec.path("env")) {
            String name = variable.path("name").asString("");
            String value = variable.path("value").asString("");
            if (!name.matches("[^=\\x00]+") || value.indexOf(0) >= 0) {
                throw invalid("env: invalid variable \"" + name + "\" (expected: a name without =, and a text value)");
            }
            environment.put(name, value);
        }
        checkPolicy();
    }

    private void checkPolicy() throws IOException {
        if (policy instanceof KubeconfigPolicy.Restricted(var mayRun, var _)) {
            if (!mayRun.test(Path.of(command.getFirst()))) {
                throw invalid("command: this node does not allow the shared configuration to run " + command.getFirst()
                        + ". Write the program's path, and add its directory to node.files in the node file.");
            }
            if (!environment.isEmpty()) {
                throw invalid("env is not allowed in a kubeconfig that the shared configuration names."
                        + " Set the variables in a wrapper script.");
            }
        }
    }

    private IOException invalid(String problem) {
        return new IOException(kubeconfig + ": exec." + problem);
    }

    String apiVersion() {
        return apiVersion;
    }

    /**
     * Runs the program and returns its standard output.
     *
     * @param request the value of {@code KUBERNETES_EXEC_INFO}
     * @throws IOException if the program fails. The message never quotes the standard output, which has the secret
     */
    byte[] run(String request) throws IOException, InterruptedException {
        checkPolicy();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        ProcessFamily family = start(request);
        Process process = family.process();
        boolean isFinished = false;
        try {
            process.getOutputStream().close();
            Future<byte[]> stdout = read(process.getInputStream());
            Future<byte[]> stderr = read(process.getErrorStream());
            byte[] output = stdout.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (output.length > MAX_OUTPUT_BYTES) {
                throw new IOException(this + " printed more than " + MAX_OUTPUT_BYTES + " bytes");
            }
            if (!process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            isFinished = true;
            if (process.exitValue() != 0) {
                throw new IOException(this + " exited with code " + process.exitValue() + quoted(stderr));
            }
            return output;
        } catch (TimeoutException e) {
            throw new IOException(this + " did not finish within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of " + this + ": " + ErrorText.of(e), e);
        } finally {
            // The plugin may have exited, and left a child that keeps its output open.
            if (!isFinished) {
                family.kill();
            }
        }
    }

    private ProcessFamily start(String request) throws IOException {
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        builder.environment().put("KUBERNETES_EXEC_INFO", request);
        try {
            return ProcessFamily.startCommand(builder);
        } catch (IOException e) {
            String hint = installHint.isBlank() ? "" : ". " + JsonApiClient.clipped(installHint.strip());
            throw new IOException(
                    this + " cannot be started: " + ErrorText.of(e).replaceFirst("^cannot run .*: ", "") + hint, e);
        }
    }

    /** Reads up to one byte more than the limit, on a platform thread because a pipe would block a carrier thread. */
    private static Future<byte[]> read(InputStream pipe) {
        var task = new FutureTask<byte[]>(() -> {
            try (pipe) {
                return pipe.readNBytes(MAX_OUTPUT_BYTES + 1);
            }
        });
        Thread.ofPlatform().daemon().name("headgate-credential-plugin").start(task);
        return task;
    }

    private static String quoted(Future<byte[]> stderr) throws InterruptedException {
        try {
            byte[] bytes = stderr.get(STDERR_GRACE.toNanos(), TimeUnit.NANOSECONDS);
            String text = new String(bytes, StandardCharsets.UTF_8).strip();
            return text.isEmpty() ? "" : ": " + JsonApiClient.clipped(text);
        } catch (ExecutionException | TimeoutException _) {
            return "";
        }
    }

    /** Omits the arguments and the environment, which may contain secrets. */
    @Override
    public String toString() {
        return "credential plugin " + command.getFirst();
    }
}
