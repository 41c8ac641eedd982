package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.release.OtherMachine.Running;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("system-package")
final class DebianPackageTest {
    private static final String UNIT = "/usr/lib/systemd/system/headgate.service";

    /**
     * Stand-ins for what a test's machine lacks: systemd, which only writes down what it is asked for, and the time for
     * the AOT cache.
     */
    private static final String PREPARE = """
            set -e
            mkdir -p /run/systemd/system
            rm -f /usr/sbin/policy-rc.d
            cat >/usr/local/sbin/systemctl <<'END'
            #!/bin/sh
            echo "$*" >>/tmp/systemctl.log
            case "$*" in
              *is-active*) [ -e /tmp/active ] ;;
              *is-enabled*) echo enabled ;;
              *KillMode*) echo control-group ;;
            esac
            END
            cat >/usr/local/sbin/headgate <<'END'
            #!/bin/sh
            [ "$1" = --make-cache ] || exec /usr/bin/headgate "$@"
            echo "$*" >>/tmp/headgate.log
            END
            chmod +x /usr/local/sbin/systemctl /usr/local/sbin/headgate
            ! command -v java
            """;

    /** The same package as a newer version, whose jar has another name. */
    private static final String NEWER = """
            set -e
            dpkg-deb --raw-extract "$1" /tmp/newer
            cd /tmp/newer
            sed -i 's/^Version: .*/Version: 99/' DEBIAN/control
            cd usr/lib/headgate/lib
            mv headgate.jar newer.jar
            sed -i 's,/headgate.jar,/newer.jar,' contents
            dpkg-deb -Znone --build /tmp/newer /tmp/newer.deb
            """;

    /** A client that has begun its request, and ends it when it is told to. */
    private static final String SLOW_CLIENT = """
            exec 3<>/dev/tcp/127.0.0.1/80
            printf 'GET /hello HTTP/1.1\\r\\n' >&3
            echo begun
            while [ ! -e /tmp/go-on ]; do sleep 0.05; done
            printf 'Host: a\\r\\nConnection: close\\r\\n\\r\\n' >&3
            cat <&3
            """;

    @TempDir
    private Path folder = Path.of("");

    private static String value(String unit, String key) {
        var line = Pattern.compile("^" + key + "=(.*)$", Pattern.MULTILINE).matcher(unit);
        assertThat(line.find()).as(key).isTrue();
        return line.group(1);
    }

    /** Starts the service with the user, the capability and the command that its unit names. */
    private static Running startService(OtherMachine machine, String unit) throws Exception {
        String capability = "+"
                + value(unit, "AmbientCapabilities").toLowerCase(Locale.ROOT).replace("cap_", "");
        List<String> command =
                new ArrayList<>(List.of("setpriv", "--reuid", value(unit, "User"), "--regid", value(unit, "Group")));
        command.addAll(List.of("--init-groups", "--inh-caps", capability, "--ambient-caps", capability, "--"));
        command.addAll(List.of(value(unit, "ExecStart").split(" ")));
        List<String> environment = List.of("PATH=/usr/bin:/bin", "STATE_DIRECTORY=/var/lib/headgate");
        return machine.start(OtherMachine.SYSTEM, OtherMachine.ROOT, environment, command);
    }

    @Test
    void theUnitLeavesReplicasToTheNode() throws IOException {
        String unit = Files.readString(MadePackages.ROOT.resolve("release/debian/headgate.service"));
        assertThat(value(unit, "KillMode")).isEqualTo("mixed");
        assertThat(value(unit, "OOMPolicy")).isEqualTo("continue");
    }

    @Test
    void theUnitRestartsAStalledNodeAfterAThreadDump() throws IOException {
        String unit = Files.readString(MadePackages.ROOT.resolve("release/debian/headgate.service"));
        assertThat(value(unit, "WatchdogSec")).isEqualTo("120");
        assertThat(value(unit, "WatchdogSignal")).isEqualTo("SIGQUIT");
        assertThat(value(unit, "Restart")).isEqualTo("on-failure");
    }

    @Test
    void quicheDoesNotRaiseTheRequiredGlibc() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("quiche-checkout"));
        List<Path> binaries = List.of(
                Files.writeString(directory.resolve("libjvm.so"), "GLIBC_2.2.5\0GLIBC_2.17\0"),
                Files.writeString(directory.resolve("libnetty_tcnative_linux_aarch_64.so"), "GLIBC_2.25\0"),
                Files.writeString(directory.resolve("libnetty_quiche42_linux_aarch_64.so"), "GLIBC_2.34\0"));

        assertThat(SystemLibraries.glibc(binaries)).isEqualTo("2.34");
        assertThat(DebianPackage.requiredGlibc(binaries)).isEqualTo("2.25");
    }

    @Test
    void aMaintainerWithoutAnAddressIsRejected() {
        for (String maintainer : List.of("Nobody", "<a@example.com>", "A\nEssential: yes <a@example.com>")) {
            var err = new StringWriter();
            var command = new CommandLine(new PackageCommand()).setErr(new PrintWriter(err));
            assertThat(command.execute("--maintainer", maintainer)).isEqualTo(2);
            assertThat(err.toString()).contains("(expected: NAME <ADDRESS>");
        }
    }

    @Test
    void aNegativeTrainingTimeIsRejected() {
        var err = new StringWriter();
        var command = new CommandLine(new PackageCommand()).setErr(new PrintWriter(err));

        assertThat(command.execute("--training=-1")).isEqualTo(2);
        assertThat(err.toString()).contains("--training: -1 (expected: 0 or more)");
    }

    private static String install(OtherMachine machine) throws Exception {
        machine.run(PREPARE).ok();
        machine.run("dpkg --install \"$1\"", machine.bring(MadePackages.get().find("*.deb")))
                .ok();
        machine.run("install -d -o headgate -g headgate -m 700 /var/lib/headgate")
                .ok();
        return machine.run("cat " + UNIT).ok();
    }

    @Test
    @Tag("exhaustive")
    void rootTurnsTheServiceIntoACluster() throws Exception {
        try (var machine = OtherMachine.start(folder)) {
            String unit = install(machine);
            machine.run("sed -i 's/hello from/converted/' /etc/headgate/headgate.yaml")
                    .ok();
            Running standalone = startService(machine, unit);
            standalone.awaitLine("ready:");
            String init = "headgate cluster init --address 127.0.0.1 --name m1";
            assertThat(machine.run(init).text()).contains("systemctl stop headgate");
            assertThat(standalone.stop()).isZero();

            assertThat(machine.run(init).ok()).contains("systemctl restart headgate");
            Running service = startService(machine, unit);
            service.awaitLine("ready:");
            assertThat(machine.run("headgate get").ok()).contains("converted");
            assertThat(machine.run("find /var/lib/headgate ! -user headgate").ok())
                    .isEmpty();
            assertThat(service.stop()).isZero();
        }
    }

    @Test
    @Tag("exhaustive")
    void rootJoinsTheServiceToACluster() throws Exception {
        try (var machine = OtherMachine.start(folder)) {
            String unit = install(machine);
            machine.run("headgate cluster init --address 127.0.0.1 --name m1"
                            + " --file /tmp/m1.yaml --data /tmp/m1 --ports 3379,3380,3381"
                            + " | grep -o 'hg1-[^ ]*' >/tmp/token")
                    .ok();
            Running first = machine.start(
                    OtherMachine.SYSTEM,
                    OtherMachine.ROOT,
                    List.of("PATH=/usr/bin:/bin"),
                    List.of("headgate", "run", "/tmp/m1.yaml", "--data", "/tmp/m1"));
            first.awaitLine("serves the store's clients");

            assertThat(machine.run("headgate cluster join 127.0.0.1:3379 - --name m2 </tmp/token")
                            .ok())
                    .contains("systemctl restart headgate");
            Running service = startService(machine, unit);
            service.awaitLine("serves the store's clients");
            Await.until(
                    Duration.ofMinutes(1),
                    () -> "two voters",
                    () -> machine.run("headgate store member list | grep -c voter")
                            .text()
                            .equals("2\n"));
            assertThat(machine.run("find /var/lib/headgate ! -user headgate").ok())
                    .isEmpty();
        }
    }

    @Test
    void itIsInstalledServesOnPort80IsUpgradedUnderAClientAndRemoved() throws Exception {
        Counterparts.require("curl", "systemd-analyze");
        MadePackages made = MadePackages.get();
        try (var machine = OtherMachine.start(folder)) {
            machine.run(PREPARE).ok();
            String first = machine.bring(made.find("*.deb"));
            machine.run(NEWER, first).ok();

            machine.run("dpkg --install \"$1\"", first).ok();
            assertThat(machine.run("cat /tmp/headgate.log").ok()).isEqualTo("--make-cache\n");
            assertThat(machine.run("cat /tmp/systemctl.log").ok()).contains("start headgate.service");
            assertThat(machine.run("cat /etc/logrotate.d/headgate").ok()).contains("--signal=USR1");
            assertThat(machine.run("systemd-analyze verify " + UNIT).ok()).isEmpty();
            assertThat(machine.run("dpkg-query --show --showformat '${Maintainer}' headgate")
                            .ok())
                    .isEqualTo(MadePackages.MAINTAINER);
            machine.run("install -d -o headgate -g headgate -m 700 /var/lib/headgate; touch /tmp/active")
                    .ok();
            machine.run("sed -i '/web:/s/{.*}/{ bind: \":80\", protocol: http, timeouts: { head: 5m } }/'"
                            + " /etc/headgate/headgate.yaml")
                    .ok();
            Running service = startService(machine, machine.run("cat " + UNIT).ok());
            service.awaitLine("ready:");
            assertThat(machine.run("curl -sS http://127.0.0.1/hello").ok()).isEqualTo("hello from Headgate\n");

            Running client = machine.start(
                    OtherMachine.SYSTEM,
                    OtherMachine.ROOT,
                    List.of("PATH=/usr/bin:/bin"),
                    List.of("bash", "-c", SLOW_CLIENT));
            client.awaitLine("begun");
            machine.run("dpkg --install /tmp/newer.deb").ok();
            assertThat(machine.run("grep -cx 'reload headgate.service' /tmp/systemctl.log")
                            .ok())
                    .as("handovers after a version whose successor is not systemd's child")
                    .isEqualTo("2\n");
            machine.run("touch /tmp/go-on").ok();
            client.awaitLine("hello from Headgate");
            // What the old process has not loaded until now is gone from the disk.
            assertThat(machine.run("headgate status").ok()).contains("serving", "0.0.0.0:80");
            assertThat(service.stop()).isZero();

            machine.run("dpkg --remove headgate").ok();
            assertThat(machine.run("ls -d /usr/lib/headgate /usr/bin/headgate /etc/headgate/headgate.yaml"
                                    + " /var/lib/headgate")
                            .text()
                            .lines()
                            .filter(line -> line.startsWith("/")))
                    .as("an administrator's files stay")
                    .containsExactlyInAnyOrder("/etc/headgate/headgate.yaml", "/var/lib/headgate");
            machine.run("dpkg --purge headgate").ok();
            assertThat(machine.run("ls -d /etc/headgate /etc/default/headgate /var/lib/headgate")
                            .text()
                            .lines())
                    .allMatch(line -> line.contains("No such file"));
        }
    }
}
