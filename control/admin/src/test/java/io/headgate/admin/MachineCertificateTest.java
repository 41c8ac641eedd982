package io.headgate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pki.CertificateChain;
import io.headgate.pki.CertificateValidity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineCertificateTest {
    /** A certificate for 90 days is renewed on day 36. */
    @ParameterizedTest
    @CsvSource({"1,1,false", "36,1,false", "1,6,true", "46,1,true"})
    void renewalFailsIfItIsOverdueOrNoCheckSucceeds(int day, int silentMinutes, boolean fails, @TempDir Path directory)
            throws IOException {
        Instant issued = Instant.parse("2030-01-01T00:00:00Z");
        Instant now = issued.plus(Duration.ofDays(day));
        var chain = new CertificateChain(
                new CertificateValidity(issued, issued.plus(Duration.ofDays(90))), List.of(), List.of(), List.of());
        Path contact = Files.createFile(directory.resolve("members"));
        Files.setLastModifiedTime(contact, FileTime.from(now.minus(Duration.ofMinutes(silentMinutes))));

        CertificateExpiry expiry = new CertificateExpiry("machine.pem", "store", chain.due(), chain.end(), chain, null)
                .ofMachine("node", contact);

        assertThat(Objects.requireNonNull(expiry.machine()).isRenewalFailing(now))
                .isEqualTo(fails);
    }
}
