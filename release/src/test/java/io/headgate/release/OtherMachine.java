package io.headgate.release;

import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.testkit.Counterparts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * An approximation of a separate machine: it has this machine's files but no Java and no checkout, its writes are
 * discarded with it, and its network has only loopback. Requires root; otherwise the test is skipped with a message.
 */
final class OtherMachine implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 120;

    /** Its administrator. */
    static final String ROOT = "0:0";

    /** Its {@code /}. */
    static final String SYSTEM = "root";

    /** A folder beside it, which {@link #unpackLayer} fills. */
    static final String IMAGE = "image";

    /** $1 is an empty folder of this machine; the others are folders that the other one does not have. */
    private static final String SET_UP = """
            set -e
            here=$1
            shift
            mount -t tmpfs tmpfs "$here"
            mkdir "$here/changed" "$here/work" "$here/root" "$here/image" "$here/image/proc" "$here/image/dev"
            mount -t overlay overlay -o "lowerdir=/,upperdir=$here/changed,workdir=$here/work" "$here/root"
            for root in "$here/root" "$here/image"; do
              mount --rbind /proc "$root/proc"
              mount --rbind /dev "$root/dev"
            done
            cd "$here/root"
            mount -t tmpfs tmpfs run
            mount -t tmpfs -o mode=1777 tmpfs tmp
            for folder; do
              [ ! -d ".$folder" ] || mount -t tmpfs tmpfs ".$folder"
            done
            ip link set lo up
            echo ready
            exec cat # ends when the test has
            """;

    private final Path folder;
    private final Process keeper;
    private final List<Process> started = new ArrayList<>();

    private OtherMachine(Path folder, Process keeper) {
        this.folder = folder;
        this.keeper = keeper;
    }

    /** @param folder of this machine, empty, and not below a folder that is hidden */
    static OtherMachine start(Path folder) throws IOException, InterruptedException {
        Counterparts.require("ip");
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--net"));
        command.addAll(List.of("sh", "-c", SET_UP, "sh", folder.toString()));
        command.addAll(List.of(MadePackages.ROOT.toString(), "/usr/lib/jvm", System.getProperty("java.home")));
        command.addAll(List.of(System.getProperty("user.home") + "/.m2", System.getProperty("user.home") + "/.sdkman"));
        Process keeper = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = new BufferedReader(new InputStreamReader(keeper.getInputStream(), StandardCharsets.UTF_8));
        String line = said.readLine();
        if (!"ready".equals(line)) {
            keeper.destroyForcibly();
            abort("no machine of its own: " + line);
        }
        return new OtherMachine(folder, keeper);
    }

    /** Copies a file of this machine to the same name in {@code /tmp} there. */
    String bring(Path file) throws IOException, InterruptedException {
        String there = "/tmp/" + file.getFileName();
        var command = enter(List.of("sh", "-c", "cat >\"$1\"", "sh", folder + "/" + SYSTEM + there));
        Process copy = new ProcessBuilder(command).redirectInput(file.toFile()).start();
        if (copy.waitFor() != 0) {
            throw new IOException("copying " + file + ": "
                    + new String(copy.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
        return there;
    }

    private List<String> enter(List<String> command) {
        List<String> all = new ArrayList<>(List.of("nsenter", "--target", Long.toString(keeper.pid())));
        all.addAll(List.of("--mount", "--net"));
        all.addAll(command);
        return all;
    }

    private List<String> in(String root, String user, List<String> environment, List<String> command) {
        List<String> all = new ArrayList<>(List.of("env", "-i"));
        all.addAll(environment);
        all.addAll(List.of("/usr/sbin/chroot", "--userspec=" + user, folder + "/" + root));
        all.addAll(command);
        return enter(all);
    }

    /** A shell's script there, as root, with arguments from $1 on. */
    Shell.Said run(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        command.addAll(List.of(arguments));
        List<String> environment = List.of(
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8", "HOME=/root");
        return Shell.run(Path.of("/"), Map.of(), in(SYSTEM, ROOT, environment, command));
    }

    /** Unpacks a layer of an image above those that are there. */
    void unpackLayer(Path layer) throws IOException, InterruptedException {
        var command = enter(List.of("tar", "-xz", "-C", folder + "/" + IMAGE));
        Process tar = new ProcessBuilder(command).redirectInput(layer.toFile()).start();
        if (tar.waitFor() != 0) {
            throw new IOException("tar: " + new String(tar.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /**
     * A program that goes on there until it is told to end.
     *
     * @param root {@link #SYSTEM} or {@link #IMAGE}
     * @param user and group, by numbers
     * @param environment all of it
     */
    Running start(String root, String user, List<String> environment, List<String> command) throws IOException {
        Path log = Files.createTempFile("headgate-there-", ".log");
        log.toFile().deleteOnExit();
        Process process = new ProcessBuilder(in(root, user, environment, command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(process);
        return new Running(process, log);
    }

    /** A node there. */
    record Running(Process process, Path log) {
        /** Waits until a line with these words was written. */
        void awaitLine(String words) throws IOException, InterruptedException {
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            while (true) {
                // Asked first: what it says before it ends counts.
                boolean goesOn = process.isAlive() && deadlineNanos - System.nanoTime() > 0;
                String said = Files.readString(log);
                if (said.contains(words)) {
                    return;
                }
                if (!goesOn) {
                    throw new AssertionError("no \"" + words + "\": " + said);
                }
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }

        /** Its exit code after SIGTERM. */
        int stop() throws InterruptedException {
            process.destroy();
            return awaitEnd();
        }

        int awaitEnd() throws InterruptedException {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("still runs");
            }
            return process.exitValue();
        }
    }

    /** Ends all that runs there. */
    @Override
    public void close() throws IOException {
        started.forEach(Process::destroyForcibly);
        keeper.getOutputStream().close();
    }
}
