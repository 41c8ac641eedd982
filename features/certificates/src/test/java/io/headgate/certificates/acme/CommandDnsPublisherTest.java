package io.headgate.certificates.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.certificates.model.Challenge;
import io.headgate.configuration.model.ChallengeType;
import io.headgate.configuration.model.IssuerConfig.Dns;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CommandDnsPublisherTest {
    private static final Challenge CHALLENGE = new Challenge(ChallengeType.DNS_01, "*.example.com", "url", "a", "abc");

    /** The SHA-256 digest of "abc" in FIPS 180, in base64url. */
    private static final String VALUE = "ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0";

    @TempDir
    Path directory;

    private CommandDnsPublisher publisher(String script, Duration timeout) {
        List<String> command = List.of("sh", "-c", script, "hook", "$HOME; x");
        return new CommandDnsPublisher(
                new Dns.Command(command, /* provider= */ null, directory, Duration.ZERO, timeout));
    }

    @Test
    void theProgramGetsItsArgumentsUnchangedAndNoVariablesOfTheNode() throws Exception {
        CommandDnsPublisher publisher = publisher("echo \"$1|$2|$3|$4|$HOME\" >> calls", Await.LIMIT);

        publisher.present(CHALLENGE);
        publisher.cleanUp(CHALLENGE);

        assertThat(directory.resolve("calls"))
                .hasContent("$HOME; x|present|_acme-challenge.example.com.|" + VALUE + "|\n"
                        + "$HOME; x|cleanup|_acme-challenge.example.com.|" + VALUE + "|\n");
    }

    @Test
    void aProviderSelectsTheArgumentsOfLexicon() throws Exception {
        List<String> command = List.of("sh", "-c", "echo \"$@\" >> calls", "lexicon");
        var publisher = new CommandDnsPublisher(new Dns.Command(command, "ovh", directory, Duration.ZERO, Await.LIMIT));

        publisher.present(CHALLENGE);
        publisher.cleanUp(CHALLENGE);

        String record = " _acme-challenge.example.com. TXT --name=_acme-challenge.example.com. --content=" + VALUE;
        assertThat(directory.resolve("calls")).hasContent("ovh create" + record + "\novh delete" + record + "\n");
    }

    @Test
    void aFailureReportsTheExitCodeAndTheLastLine() {
        CommandDnsPublisher publisher = publisher("seq 30000; printf 'no\\tzone\\n' >&2; exit 3", Await.LIMIT);

        assertThatIOException()
                .isThrownBy(() -> publisher.present(CHALLENGE))
                .withMessage("sh present exited with code 3: no zone");
    }

    @Test
    void aProgramThatHangsTimesOut() {
        CommandDnsPublisher publisher = publisher("exec sleep 600", Duration.ofMillis(50));

        assertThatIOException().isThrownBy(() -> publisher.present(CHALLENGE)).withMessageContaining("timed out");
    }
}
