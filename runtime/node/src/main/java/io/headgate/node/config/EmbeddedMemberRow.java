package io.headgate.node.config;

import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.Relation;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node's embedded store member, as the node's status shows it.
 *
 * @param id empty after the member has stopped
 * @param hasLeader whether the member knows a leader, and so can serve
 * @param problem null: nothing is wrong
 */
public record EmbeddedMemberRow(
        String name,
        String id,
        boolean isLeader,
        boolean hasLeader,
        long revision,
        @Nullable String problem) {

    public static final Relation<EmbeddedMemberRow> RELATION = Relation.<EmbeddedMemberRow>of("member")
            .with(
                    text("name", "The name of the member.", EmbeddedMemberRow::name),
                    text("id", "Empty once it has ended.", EmbeddedMemberRow::id),
                    flag("isLeader", "Whether it leads.", EmbeddedMemberRow::isLeader),
                    flag("hasLeader", "Whether it knows a leader; it can serve then.", EmbeddedMemberRow::hasLeader),
                    count("revision", "The newest revision that it has.", EmbeddedMemberRow::revision),
                    optionalText("problem", "What is wrong with it.", EmbeddedMemberRow::problem));
}
