package io.headgate.node.dnssec;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;

import io.headgate.telemetry.Relation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The status row of a zone that is configured as signed or has keys. {@link #RELATION} describes the fields. */
public record SignedZoneRow(
        String zone,
        String state,
        boolean isServed,
        boolean isSecure,
        List<String> keys,
        @Nullable Instant keyCreated,
        @Nullable Instant stateSince,
        Advice advice,
        Records records,
        @Nullable Instant checked) {

    /** The current wait, and what an operator has to know or do. */
    public record Advice(
            String waitingFor,
            @Nullable Instant until,
            String summary,
            List<String> blockers,
            @Nullable String nextStep,
            List<String> warnings,
            boolean isBogus) {}

    /** The data of the records for the parent, and of those that it has. */
    public record Records(List<String> ds, List<String> dnskeys, List<String> parentDs) {
        static final Records NONE = new Records(List.of(), List.of(), List.of());
    }

    public static final Relation<SignedZoneRow> RELATION = Relation.<SignedZoneRow>of("signedZone")
            .labelled("zone", SignedZoneRow::zone)
            .scraping(SignedZoneRow::isServed)
            .with(
                    text("zone", "Name of the zone.", SignedZoneRow::zone, shown("ZONE")),
                    text(
                            "state",
                            "One of pending, signing, active, publishing, switching, sharing-keys, sharing-ds, moving,"
                                    + " unsigning, unsigned and unavailable.",
                            SignedZoneRow::state,
                            shown("STATE")),
                    counts(
                            "states",
                            "1 for the state of a zone's DNSSEC keys.",
                            row -> Map.of(row.state, 1L),
                            gauge("headgate_dnssec_state").by("state"),
                            notInJson()),
                    flag("isServed", "Whether the active configuration has the zone.", SignedZoneRow::isServed),
                    flag(
                            "isSecure",
                            "Whether all of the parent's servers have a DS record for a key that signs.",
                            SignedZoneRow::isSecure,
                            gauge("headgate_dnssec_secure")
                                    .saying("1 if all of the parent's servers have a DS record for a key that signs.")),
                    flag(
                            "isBogus",
                            "Whether the parent has DS records, but none for a key that signs.",
                            row -> row.advice.isBogus,
                            gauge("headgate_dnssec_bogus")
                                    .saying("1 if the parent has DS records, but none for a key that signs.")),
                    items("keys", "Each key's tag, algorithm and uses.", String.class, SignedZoneRow::keys),
                    time(
                            "keyCreated",
                            "Time at which the newest key was generated.",
                            SignedZoneRow::keyCreated,
                            gauge("headgate_dnssec_key_created_timestamp_seconds")
                                    .saying("Creation of a zone's newest key, in seconds since 1970.")),
                    time(
                            "stateSince",
                            "Start of the current phase.",
                            SignedZoneRow::stateSince,
                            gauge("headgate_dnssec_state_start_timestamp_seconds")
                                    .saying("Start of the current phase of a zone's keys, in seconds since 1970.")),
                    text(
                            "waitingFor",
                            "One of nothing, nodes, name-servers, parent and caches.",
                            row -> row.advice.waitingFor,
                            shown("WAITING FOR")),
                    counts(
                            "waits",
                            "1 for what the next step of a zone's keys waits for.",
                            row -> Map.of(row.advice.waitingFor, 1L),
                            gauge("headgate_dnssec_waiting").by("reason"),
                            notInJson()),
                    time(
                            "until",
                            "Earliest end of the wait, or the time of the next rollover; null if unknown.",
                            row -> row.advice.until,
                            gauge("headgate_dnssec_next_step_timestamp_seconds")
                                    .saying("Earliest time of the next step of a zone's keys, in seconds since 1970.")),
                    text("summary", "The phase and the wait, in words.", row -> row.advice.summary),
                    items(
                            "blockers",
                            "Nodes and servers that hold up the next step.",
                            String.class,
                            row -> row.advice.blockers),
                    optionalText(
                            "nextStep", "What the operator has to do; null if nothing.", row -> row.advice.nextStep),
                    flag(
                            "needsAction",
                            "1 if a zone waits for its operator or registrar, otherwise 0.",
                            row -> row.advice.nextStep != null,
                            gauge("headgate_dnssec_action_needed"),
                            notInJson()),
                    items("warnings", "Problems, and what to do about them.", String.class, row -> row.advice.warnings),
                    count(
                            "warningCount",
                            "Warnings that headgate dnssec status shows for a zone.",
                            row -> row.advice.warnings.size(),
                            gauge("headgate_dnssec_warnings"),
                            notInJson()),
                    items(
                            "ds",
                            "Data of the DS records for the parent; empty while adding them is unsafe.",
                            String.class,
                            row -> row.records.ds),
                    items("dnskeys", "Data of the matching DNSKEY records.", String.class, row -> row.records.dnskeys),
                    items(
                            "parentDs",
                            "Data of the DS records that the parent has.",
                            String.class,
                            row -> row.records.parentDs),
                    time(
                            "checked",
                            "Time of the last stored check of the parent and the name servers.",
                            SignedZoneRow::checked,
                            gauge("headgate_dnssec_checked_timestamp_seconds")
                                    .saying("Last stored check of a zone's delegation, in seconds since 1970.")));
}
