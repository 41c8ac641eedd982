package io.headgate.rollout.split;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.word;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.rollout.split.BackendCanary.State;
import io.headgate.telemetry.Relation;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status row of a backend canary, as one node routes it.
 *
 * @param progress null while the node has no state for it
 */
public record CanaryRow(CanaryConfig config, @Nullable BackendCanary progress) {
    private static final String PENDING = "pending";

    public static final Relation<CanaryRow> RELATION = Relation.<CanaryRow>of("backendCanary")
            .titled("BACKEND CANARIES")
            .labelled("canary", row -> row.config.pool())
            .with(
                    text(
                            "name",
                            "Name of the canary, which is that of its pool.",
                            row -> row.config.pool(),
                            shown("CANARY")),
                    text(
                            "oldPool",
                            "Pool that gets the other clients.",
                            row -> row.config.oldPool(),
                            shown("OLD POOL")),
                    word(
                            "state",
                            "State of the canary; pending while this node has none for it.",
                            Stream.concat(
                                            Stream.of(PENDING),
                                            Arrays.stream(State.values()).map(State::toString))
                                    .toList(),
                            row -> row.progress == null
                                    ? PENDING
                                    : row.progress.state().toString(),
                            shown("STATE")),
                    count(
                            "percent",
                            "Share of the clients that this node sends to the canary, 0 to 100.",
                            row -> row.progress == null ? 0 : row.progress.percent(),
                            gauge("headgate_backend_canary_percent"),
                            shown("PERCENT")),
                    flag(
                            "isHeld",
                            "1 while the canary is paused, or lacks the evidence to advance.",
                            row -> row.is(State.PAUSED) || (row.is(State.RUNNING) && row.reason() != null),
                            gauge("headgate_backend_canary_held")),
                    flag(
                            "hasFailed",
                            "1 if the analysis has failed the canary.",
                            row -> row.is(State.FAILED),
                            gauge("headgate_backend_canary_failed")),
                    optionalText(
                            "reason",
                            "Why the canary holds or has ended; null without a reason.",
                            CanaryRow::reason,
                            shown("REASON")),
                    items(
                            "evidence",
                            "Alarms that have failed the canary.",
                            String.class,
                            row -> row.progress == null
                                    ? List.of()
                                    : row.progress.evidence().stream()
                                            .map(CanaryEvidence::words)
                                            .toList()));

    boolean isActive() {
        return progress != null && progress.active();
    }

    private boolean is(State state) {
        return progress != null && progress.state() == state;
    }

    private @Nullable String reason() {
        return progress == null || progress.reason().isEmpty() ? null : progress.reason();
    }
}
