package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Checks that this machine has the programs and kernel features that a sandbox needs. */
final class SandboxRequirements {
    private static final String SUBJECT = "bubble";

    /** Programs, and the package that has them in most distributions. */
    private static final Map<String, String> PROGRAMS = programs();

    /** Each step in namespaces that end with it; the exit code says which failed. */
    private static final String TRIAL = """
            ip link set lo up || exit 11
            nft 'table inet t { chain c { type nat hook output priority -100; tcp dport 1 redirect to :2; }; }' || exit 12
            mount -n -t tmpfs headgate /tmp && mkdir /tmp/upper /tmp/work /tmp/all || exit 13
            mount -n -t overlay -o lowerdir=/etc,upperdir=/tmp/upper,workdir=/tmp/work headgate /tmp/all || exit 13
            exit 10
            """;

    private static final int WORKS = 10;

    /** Settings of the kernel by which users without rights may not have namespaces, and the value that allows them. */
    private static final Map<String, String> SWITCHES = Map.of(
            "kernel/unprivileged_userns_clone", "1",
            "kernel/apparmor_restrict_unprivileged_userns", "0");

    private SandboxRequirements() {}

    private static Map<String, String> programs() {
        Map<String, String> programs = new LinkedHashMap<>();
        for (String program : List.of("unshare", "nsenter", "setpriv", "mount", "umount", "pivot_root")) {
            programs.put(program, "util-linux");
        }
        programs.put("ip", "iproute2");
        programs.put("nft", "nftables");
        return programs;
    }

    /** Empty if nothing is missing. */
    static List<ReadinessFinding> missing() {
        List<ReadinessFinding> missing = new ArrayList<>();
        if (!Files.isDirectory(Path.of("/proc/self/ns"))) {
            return List.of(finding("no-linux", "this system does not support namespaces", "rehearse on Linux", ""));
        }
        PROGRAMS.forEach((program, itsPackage) -> {
            if (!isThere(program)) {
                missing.add(finding(
                        "program-missing",
                        "the program " + program + " is not installed",
                        "install the package " + itsPackage,
                        program));
            }
        });
        if (missing.isEmpty()) {
            tryOut(missing);
        }
        return Collections.unmodifiableList(missing);
    }

    private static boolean isThere(String program) {
        for (String folder : SandboxInit.PATH.split(":", -1)) {
            if (Files.isExecutable(Path.of(folder, program))) {
                return true;
            }
        }
        return false;
    }

    private static void tryOut(List<ReadinessFinding> missing) {
        try {
            List<String> command = new ArrayList<>(SandboxInit.unshare());
            command.addAll(List.of("sh", "-c", TRIAL));
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("PATH", SandboxInit.PATH);
            Process trial = builder.start();
            trial.getOutputStream().close();
            String said = new String(trial.getInputStream().readAllBytes(), UTF_8).strip();
            int exitCode = trial.waitFor();
            if (exitCode != WORKS) {
                missing.add(judge(exitCode, said));
            }
        } catch (IOException e) {
            missing.add(finding("no-namespaces", ErrorText.of(e), "allow this user to run unshare", ""));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static ReadinessFinding judge(int exitCode, String said) throws IOException {
        return switch (exitCode) {
            case 11 -> finding("no-network", "the network namespace cannot be configured", "grant CAP_NET_ADMIN", said);
            case 12 ->
                finding("no-filter", "the kernel rejects nftables rules", "use a kernel with nf_tables and NAT", said);
            case 13 ->
                finding("no-overlay", "an overlay file system cannot be mounted", "use a kernel with overlayfs", said);
            default ->
                finding(
                        "no-namespaces",
                        "this user is not allowed to create namespaces",
                        "run as root with CAP_SYS_ADMIN" + open(),
                        said);
        };
    }

    private static String open() throws IOException {
        var text = new StringBuilder();
        for (var each : SWITCHES.entrySet()) {
            Path setting = Path.of("/proc/sys", each.getKey());
            if (Files.exists(setting) && !Files.readString(setting).strip().equals(each.getValue())) {
                text.append(", or run sysctl ")
                        .append(each.getKey().replace('/', '.'))
                        .append("=")
                        .append(each.getValue());
            }
        }
        return text.toString();
    }

    private static ReadinessFinding finding(String id, String message, String expected, String evidence) {
        SequencedMap<String, String> all = new LinkedHashMap<>();
        if (!evidence.isEmpty()) {
            all.put("said", evidence);
        }
        return new ReadinessFinding(id, Severity.WARNING, SUBJECT, message, expected, all);
    }
}
