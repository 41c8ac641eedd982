package io.headgate.node.dnssec;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalText;

import io.headgate.dns.server.SigningStats;
import io.headgate.telemetry.Relation;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The status of DNSSEC as a whole: the storage of its keys, and the work of signing. */
public record SigningRow(@Nullable String problem, SigningStats stats) {
    public static final Relation<SigningRow> RELATION = Relation.<SigningRow>of("signing")
            .with(
                    optionalText("problem", "Problem of the key storage, and what to do.", SigningRow::problem),
                    flag(
                            "isStorageUp",
                            "1 if the storage of DNSSEC keys works, otherwise 0.",
                            row -> row.problem == null,
                            gauge("headgate_dnssec_storage_up"),
                            notInJson()),
                    counts(
                            "signatures",
                            "RRsets signed, by mode: ahead of any query, or on-demand while one waited.",
                            row -> new TreeMap<>(
                                    Map.of("ahead", row.stats.signedAhead(), "on-demand", row.stats.signedOnDemand())),
                            counter("headgate_dnssec_signatures_total").by("mode")),
                    count(
                            "overloaded",
                            "Queries that got SERVFAIL because too many others were waiting for signatures.",
                            row -> row.stats.overloaded(),
                            counter("headgate_dnssec_overloaded_total")),
                    count(
                            "waiting",
                            "Queries that are waiting for signatures.",
                            row -> row.stats.waiting(),
                            gauge("headgate_dnssec_waiting_queries")),
                    count(
                            "namesLeft",
                            "Names that the current pass of signing ahead has yet to visit.",
                            row -> row.stats.namesLeft(),
                            gauge("headgate_dnssec_names_left")));
}
