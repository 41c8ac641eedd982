package io.headgate.node.transfer;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalCount;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.ColumnOutput.InScrape;
import io.headgate.telemetry.Relation;
import org.jspecify.annotations.Nullable;

/**
 * The transfers of one zone from this node.
 *
 * @param serial null if the node has no version to transfer
 * @param problem null if the serial names the records that the node serves
 */
public record TransferRow(
        String zone,
        @Nullable Long serial,
        long sent,
        long aborted,
        long rejected,
        @Nullable String problem) {
    private static final InScrape REQUESTS = counter("headgate_dns_transfers_total")
            .saying("Zone transfers by outcome (sent, aborted, rejected).")
            .by("outcome");

    public static final Relation<TransferRow> RELATION = Relation.<TransferRow>of("zoneTransfer")
            .titled("ZONE TRANSFERS")
            .labelled("zone", TransferRow::zone)
            .with(
                    text("zone", "The name of the zone.", TransferRow::zone, shown("ZONE")),
                    optionalCount(
                            "serial",
                            "The serial of the version that the node transfers; null if it has none.",
                            TransferRow::serial,
                            shown("SERIAL")),
                    flag(
                            "isCurrent",
                            "1 if the node transfers the records that it serves, otherwise 0.",
                            row -> row.problem == null,
                            gauge("headgate_dns_transfer_current")),
                    count("sent", "Completed transfers.", TransferRow::sent, REQUESTS.as("sent"), shown("SENT")),
                    count(
                            "aborted",
                            "Transfers whose connection ended early.",
                            TransferRow::aborted,
                            REQUESTS.as("aborted"),
                            shown("ABORTED")),
                    count(
                            "rejected",
                            "Requests for a transfer that were rejected.",
                            TransferRow::rejected,
                            REQUESTS.as("rejected"),
                            shown("REJECTED")),
                    optionalText(
                            "problem",
                            "The problem, and what to do about it.",
                            TransferRow::problem,
                            shown("PROBLEM")));
}
