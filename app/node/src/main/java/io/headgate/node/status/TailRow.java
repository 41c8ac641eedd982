package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.count;

import io.headgate.telemetry.Relation;

/** The status row of the request tail. */
public record TailRow(long viewers, long captures) {
    public static final Relation<TailRow> RELATION = Relation.<TailRow>of("tail")
            .with(
                    count(
                            "viewers",
                            "Request tails whose viewers poll this node.",
                            TailRow::viewers,
                            gauge("headgate_tail_viewers")),
                    count(
                            "captures",
                            "Request tails that watch this node's requests, through any node.",
                            TailRow::captures,
                            gauge("headgate_tail_captures")));
}
