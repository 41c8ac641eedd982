package io.headgate.fleet.tickets;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.Relation;

/** The status row of the key that protects a node's new session tickets. */
public record TicketKeyStatus(String source, long ageSeconds) {
    static final String FLEET = "fleet";
    static final String NODE = "node";

    public static final Relation<TicketKeyStatus> RELATION = Relation.<TicketKeyStatus>of("sessionTickets")
            .with(
                    text(
                            "source",
                            "fleet: the key is shared through the store. node: only this node has it.",
                            TicketKeyStatus::source),
                    flag(
                            "isShared",
                            "1 if the session ticket key is shared through the store, otherwise 0.",
                            row -> row.source.equals(FLEET),
                            gauge("headgate_session_ticket_key_shared"),
                            notInJson()),
                    count(
                            "ageSeconds",
                            "Time since the hourly rotation of the session ticket key.",
                            TicketKeyStatus::ageSeconds,
                            gauge("headgate_session_ticket_key_age_seconds")));
}
