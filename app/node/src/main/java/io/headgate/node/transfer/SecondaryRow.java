package io.headgate.node.transfer;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.optionalCount;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.dns.transfer.SecondaryTracker;
import io.headgate.telemetry.Relation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The state of one zone at one notified secondary, as this node observes it. */
public record SecondaryRow(
        String zone,
        String group,
        String address,
        SecondaryTracker.State state,
        @Nullable Long serial,
        @Nullable Long lagSeconds,
        @Nullable String problem) {
    public static final Relation<SecondaryRow> RELATION = Relation.<SecondaryRow>of("dnsSecondary")
            .titled("SECONDARIES")
            .labelled("zone", SecondaryRow::zone)
            .labelled("secondary", SecondaryRow::address)
            .with(
                    text("zone", "The name of the zone.", SecondaryRow::zone, shown("ZONE")),
                    text("name", "The name of the entry in transfers.", SecondaryRow::group, shown("NAME")),
                    text("secondary", "The address that is notified.", SecondaryRow::address, shown("SECONDARY")),
                    text(
                            "state",
                            "current, behind, ahead, unknown, or notified if it answers NOTIFY but no SOA query.",
                            row -> row.state.name().toLowerCase(Locale.ROOT),
                            shown("STATE")),
                    optionalCount(
                            "serial",
                            "The serial that the secondary serves; null if it shows none.",
                            SecondaryRow::serial,
                            shown("SERIAL")),
                    optionalCount(
                            "lagSeconds",
                            "Seconds for which the secondary has been neither current nor notified; null if this node"
                                    + " does not notify it.",
                            SecondaryRow::lagSeconds,
                            gauge("headgate_dns_secondary_lag_seconds"),
                            shown("LAG SECONDS")),
                    optionalText(
                            "problem",
                            "The problem, and what to do about it.",
                            SecondaryRow::problem,
                            shown("PROBLEM")));
}
