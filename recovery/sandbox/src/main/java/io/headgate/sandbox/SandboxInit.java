package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.sandbox.egress.EgressStub;
import io.headgate.sandbox.model.SandboxDirectory;
import io.headgate.sandbox.model.UnixAccount;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * The init process (PID 1) of a sandbox's namespaces; when it exits, the kernel kills all other processes in them. It
 * reads from the owner until end of input, which also occurs when the owner is killed. A sandbox has no named kernel
 * objects, so only its directory can be left behind.
 */
final class SandboxInit {
    static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final int PATIENCE_SECONDS = 60;

    /**
     * Of the folder, and a command that stays. Errors end it, and are in the log; but that a folder cannot be laid over
     * (64) is seen by who needs it, and IPv6 may be switched off.
     */
    private static final String SCRIPT = """
            set -eu
            folder=$1
            shift
            mount -n -a -T "$folder/mounts" || [ $? = 64 ]
            cd "$folder/root"
            pivot_root . .outside
            cd /
            umount -n -l /.outside
            rmdir /.outside
            ip -batch "$folder/addresses4"
            [ ! -e /proc/net/if_inet6 ] || ip -6 -force -batch "$folder/addresses6" || :
            nft -f "$folder/rules"
            exec 3>&1 1>&2
            "$@" </dev/null >&3 3>&- &
            exec 3>&-
            cat >/dev/null || :
            """;

    private static final List<String> SINK_OPTIONS =
            List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xshare:auto");

    private final Process process;
    private final long inside;

    private SandboxInit(Process process, long inside) {
        this.process = process;
        this.inside = inside;
    }

    /** What makes namespaces for a command; who is not root is it there. */
    static List<String> unshare() throws IOException {
        List<String> command = new ArrayList<>(
                List.of("unshare", "--mount", "--net", "--pid", "--ipc", "--uts", "--fork", "--kill-child"));
        command.addAll(UnixAccount.isRoot() ? List.of() : List.of("--user", "--map-root-user"));
        return command;
    }

    /**
     * Returns when the sink answers.
     *
     * @throws IOException with what was said, if it does not; nothing runs then
     */
    static SandboxInit start(SandboxDirectory folder) throws IOException {
        List<String> command = new ArrayList<>(unshare());
        command.addAll(List.of("sh", "-c", SCRIPT, "sh", folder.path().toString()));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SINK_OPTIONS);
        command.addAll(List.of(EgressStub.class.getName(), folder.path().toString()));
        var builder = new ProcessBuilder(command)
                .directory(folder.path().toFile())
                .redirectError(folder.log().toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", PATH, "LC_ALL", "C.UTF-8", "CLASSPATH", classPath()));
        Process process = builder.start();
        try {
            folder.keptBy(process);
            awaitReady(process, folder);
            return new SandboxInit(process, first(process.toHandle()));
        } catch (IOException e) {
            end(process);
            throw e;
        }
    }

    /** The sink does not start where this process did. */
    private static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static void awaitReady(Process process, SandboxDirectory folder) throws IOException {
        var said = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
        var line = new CompletableFuture<String>();
        Thread.ofVirtual().start(() -> {
            try {
                line.complete(String.valueOf(said.readLine()));
            } catch (IOException e) {
                line.complete(ErrorText.of(e));
            }
        });
        try {
            if (line.get(PATIENCE_SECONDS, TimeUnit.SECONDS).equals(SandboxDirectory.READY)) {
                return;
            }
        } catch (TimeoutException | ExecutionException _) {
            // Told below.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new IOException(
                "cannot create the sandbox: " + Files.readString(folder.log()).strip());
    }

    /** The first process inside, by its number outside. */
    static long first(ProcessHandle keeper) throws IOException {
        return keeper.children()
                .findFirst()
                .orElseThrow(() -> new IOException("cannot create the sandbox: its init process has exited"))
                .pid();
    }

    /** @throws IOException if it has ended: then its number may be that of a process outside, or will be */
    List<String> prefix(String user) throws IOException {
        if (!process.isAlive()) {
            throw new IOException("the sandbox has already been closed");
        }
        return prefix(inside, user);
    }

    /**
     * What stands before a command that runs inside. It ends when who runs it outside is killed.
     *
     * <p>Without root outside, there is one user inside, who is root there. Programs that refuse to be run by root, as
     * PostgreSQL does, are shown their own number by one more namespace.
     */
    static List<String> prefix(long inside, String user) throws IOException {
        List<String> prefix = new ArrayList<>(List.of("nsenter", "--target", Long.toString(inside)));
        List<String> namespaces = List.of("--mount", "--net", "--pid", "--ipc", "--uts");
        if (UnixAccount.isRoot()) {
            prefix.addAll(namespaces);
            prefix.addAll(List.of("setpriv", "--pdeathsig", "KILL"));
            if (!user.isEmpty()) {
                UnixAccount account = UnixAccount.of(user);
                prefix.addAll(List.of("--reuid", Integer.toString(account.uid())));
                prefix.addAll(List.of("--regid", Integer.toString(account.gid()), "--init-groups"));
            }
        } else {
            UnixAccount own = UnixAccount.own();
            if (!user.isEmpty() && !user.equals(own.name())) {
                throw new IOException(
                        "cannot run as user " + user + " in the sandbox. Use " + own.name() + ", or rehearse as root.");
            }
            prefix.addAll(List.of("--user", "--preserve-credentials"));
            prefix.addAll(namespaces);
            prefix.addAll(List.of("unshare", "--user", "--map-user", Integer.toString(own.uid())));
            prefix.addAll(List.of("--map-group", Integer.toString(own.gid()), "setpriv", "--pdeathsig", "KILL"));
        }
        prefix.add("--");
        return List.copyOf(prefix);
    }

    /** Returns when nothing runs inside. */
    void end() {
        end(process);
    }

    private static void end(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // It has ended before.
        }
        // A rehearsal that is broken off closes its bubble by a thread that was interrupted: that one waits, too.
        if (!hasEnded(process, PATIENCE_SECONDS / 6)) {
            process.destroyForcibly();
            boolean _ = hasEnded(process, PATIENCE_SECONDS);
        }
    }

    private static boolean hasEnded(Process process, int seconds) {
        process.onExit().completeOnTimeout(process, seconds, TimeUnit.SECONDS).join();
        return !process.isAlive();
    }
}
