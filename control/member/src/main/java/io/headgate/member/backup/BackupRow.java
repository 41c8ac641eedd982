package io.headgate.member.backup;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;

import io.headgate.telemetry.Relation;

/**
 * The status of a member's scheduled backups.
 *
 * @param failures since the member started
 */
public record BackupRow(BackupRecord state, long failures) {
    public static final Relation<BackupRow> RELATION = Relation.<BackupRow>of("backups")
            .titled("BACKUPS")
            .with(
                    text(
                            "destination",
                            "Kind of destination: directory or command.",
                            row -> row.state.destination().toString(),
                            shown("DESTINATION")),
                    count(
                            "intervalSeconds",
                            "Configured time between scheduled backups.",
                            row -> row.state.interval().toSeconds(),
                            gauge("headgate_backup_interval_seconds")),
                    time(
                            "lastVerified",
                            "Time of the last verified backup; null before the first.",
                            row -> row.state.lastVerified(),
                            gauge("headgate_backup_verified_timestamp_seconds")
                                    .saying("Time of the last verified backup, in seconds since 1970."),
                            shown("LAST VERIFIED")),
                    flag(
                            "isFailing",
                            "1 while the latest attempt at a scheduled backup has failed, otherwise 0.",
                            row -> row.state.lastError() != null,
                            gauge("headgate_backup_failing")),
                    count(
                            "failures",
                            "Failed attempts at a scheduled backup.",
                            BackupRow::failures,
                            counter("headgate_backup_failures_total"),
                            shown("FAILURES")),
                    optionalText(
                            "lastError",
                            "Reason that the latest attempt failed; null if it succeeded.",
                            row -> row.state.lastError(),
                            shown("ERROR")));
}
