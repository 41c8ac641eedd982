package io.headgate.fleet.quota;

import static io.headgate.telemetry.Appearance.gauge;
import static io.headgate.telemetry.Column.optionalCount;
import static io.headgate.telemetry.Column.optionalText;
import static io.headgate.telemetry.Column.seconds;

import io.headgate.telemetry.Relation;
import org.jspecify.annotations.Nullable;

/**
 * How a node stands with limits that all nodes keep together.
 *
 * @param divider the node that divides them; null if this one has not heard of any
 * @param leaseSeconds how long its parts hold if it does not reach the store again; 0: each limit does what its {@code
 *     away} says
 * @param nodes that have parts; null if another node divides
 * @param unconfirmed how many of them may still use what they were given before; null likewise
 */
public record SharesRow(
        @Nullable String divider,
        double leaseSeconds,
        @Nullable Long nodes,
        @Nullable Long unconfirmed) {
    public static final Relation<SharesRow> RELATION = Relation.<SharesRow>of("shares")
            .with(
                    optionalText(
                            "divider",
                            "The node that divides limits; null if this one has not heard of any.",
                            SharesRow::divider),
                    seconds(
                            "leaseSeconds",
                            "How long the node's parts of limits hold if it does not reach the store again; 0: each"
                                    + " limit does what its away says.",
                            SharesRow::leaseSeconds,
                            gauge("headgate_shares_lease_seconds")),
                    optionalCount(
                            "nodes",
                            "Nodes that limits are divided among; of the node that divides them.",
                            SharesRow::nodes,
                            gauge("headgate_shares_nodes")),
                    optionalCount(
                            "unconfirmed",
                            "How many of these may still use what they were given before, so that others wait for it.",
                            SharesRow::unconfirmed,
                            gauge("headgate_shares_unconfirmed_nodes")));
}
