package io.headgate.testkit.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import io.headgate.testkit.dns.PrimaryServer.Access;
import io.headgate.testkit.dns.PrimaryServer.Software;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the validators tell a valid answer from a bogus one, with a zone that BIND's tools have signed. */
@Tag("exhaustive")
class ValidatorFixturesTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void validatorsAcceptOnlyWhatIsSigned() throws Exception {
        Counterparts.require("dig", "dnssec-keygen", "dnssec-signzone", "dnssec-verify");
        Files.writeString(directory.resolve("zone"), """
                $TTL 60
                @ SOA ns admin 1 2h 15m 2w 5m
                @ NS ns
                ns A 192.0.2.53
                www A 192.0.2.1
                forged A 192.0.2.2
                """);
        run("dnssec-keygen -a 13 -f KSK example.test");
        run("dnssec-signzone -S -z -o example.test -f signed zone");
        run("dnssec-verify -z -o example.test signed");
        String anchor =
                Files.readString(directory.resolve("dsset-example.test.")).strip();
        String zone = Files.readString(directory.resolve("signed")).replace("192.0.2.2", "192.0.2.3");
        try (var server = PrimaryServer.start(Software.NSD, Access.NONE, Map.of("example.test.", zone), directory);
                var unbound = UnboundResolver.builder()
                        .stub("example.test.", server.address())
                        .trust(anchor)
                        .forwardClientSubnet()
                        .aggressiveNsec()
                        .start(directory)) {
            String dig = "dig +dnssec @127.0.0.1 -p " + unbound.address().getPort();
            assertThat(run(dig + " www.example.test")).contains(" ad;", "192.0.2.1");
            assertThat(run(dig + " missing.example.test")).contains(" ad;", "NXDOMAIN");
            assertThat(run(dig + " forged.example.test")).contains("SERVFAIL");
            assertThat(unbound.log()).contains("validation failure <forged.example.test.");

            Delv delv = Delv.trusting(anchor, server.address(), directory);
            assertThat(delv.query("www.example.test", "A")).matches(found -> found.isSecure() && !found.isDenial());
            assertThat(delv.query("www.example.test", "MX")).matches(found -> found.isSecure() && found.isDenial());
            assertThat(delv.query("no.example.test", "A")).matches(found -> found.isSecure() && found.isDenial());
            assertThat(delv.query("forged.example.test", "A")).matches(found -> !found.isSecure());
        }
    }

    private String run(String command) throws Exception {
        Process process = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
