package io.headgate.admin;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;

import io.headgate.telemetry.Relation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The renewal of the certificate of a machine that {@code headgate cluster} has enrolled.
 *
 * @param due the time from which renewal is overdue
 * @param contactFile modified at each successful renewal check
 */
public record MachineCertificate(String role, Instant due, Path contactFile) {
    /** A machine checks at least once a minute, and four times as often after a failure. */
    private static final Duration MAX_SILENCE = Duration.ofMinutes(5);

    public static final Relation<MachineCertificate> RELATION = Relation.<MachineCertificate>of("machine")
            .with(
                    text("role", "The machine's role in the cluster.", MachineCertificate::role),
                    time("checked", "Time of the last successful renewal check.", MachineCertificate::checked),
                    flag(
                            "isRenewalFailing",
                            "1 if the renewal of an enrolled machine's certificate is overdue, or no check has"
                                    + " succeeded for five minutes.",
                            row -> row.isRenewalFailing(Instant.now()),
                            gauge("headgate_certificate_renewal_failing")));

    private @Nullable Instant checked() {
        try {
            return Files.getLastModifiedTime(contactFile).toInstant();
        } catch (IOException _) {
            return null;
        }
    }

    /** Returns whether renewal is overdue, or would not work now. Reads the file's time. */
    public boolean isRenewalFailing(Instant now) {
        Instant checked = checked();
        return checked == null || now.isAfter(checked.plus(MAX_SILENCE)) || now.isAfter(due);
    }
}
