package io.headgate.member;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.metric;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.distribution;
import static io.headgate.telemetry.StatusColumn.flag;

import io.headgate.etcd.EtcdServer;
import io.headgate.replica.MemberCounters;
import io.headgate.replica.SyncLatencyHistogram;
import io.headgate.store.Keyspace;
import io.headgate.store.MemberStatus;
import io.headgate.telemetry.Histogram;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.Relation;

/** A snapshot of a store member's metrics, which docs/operations/store.md lists. */
public record MemberRow(
        StoreMember member, MemberStatus status, Keyspace keyspace, MemberCounters counters, EtcdServer server) {

    public static final Relation<MemberRow> RELATION = Relation.<MemberRow>of("storeMember")
            .with(
                    flag(
                            "hasLeader",
                            "1 while the member knows a leader.",
                            row -> row.status.leader() != 0,
                            gauge("headgate_store_has_leader")),
                    flag(
                            "isLeader",
                            "1 while the member leads.",
                            row -> row.status.leader() == row.status.memberId(),
                            gauge("headgate_store_is_leader")),
                    count(
                            "leaderChanges",
                            "Times it followed another leader than before, or none.",
                            row -> row.counters.leaderChanges(),
                            counter("headgate_store_leader_changes_total")),
                    count(
                            "ballotRound",
                            "Round of the ballot that it follows; etcd's term.",
                            row -> row.status.round(),
                            gauge("headgate_store_ballot_round")),
                    count(
                            "chosenSlot",
                            "The highest slot that it knows to be chosen.",
                            row -> row.status.chosenSlot(),
                            gauge("headgate_store_chosen_slot")),
                    count(
                            "appliedSlot",
                            "The highest slot that it has applied.",
                            row -> row.status.appliedSlot(),
                            gauge("headgate_store_applied_slot")),
                    count(
                            "revision",
                            "The newest revision that it has.",
                            row -> row.status.revision(),
                            gauge("headgate_store_revision")),
                    count(
                            "compactedRevision",
                            "Older revisions cannot be read; -1 before the first compaction.",
                            row -> row.keyspace.compactedRevision(),
                            gauge("headgate_store_compacted_revision")),
                    bytes(
                            "storeBytes",
                            "What the store takes, as quotas count it.",
                            row -> row.status.storeBytes(),
                            gauge("headgate_store_bytes")),
                    bytes(
                            "liveBytes",
                            "Of those what compaction would leave.",
                            row -> row.status.liveBytes(),
                            gauge("headgate_store_live_bytes")),
                    bytes(
                            "quotaBytes",
                            "What the store may take.",
                            row -> row.status.quotaBytes(),
                            gauge("headgate_store_quota_bytes")),
                    bytes(
                            "heapBytes",
                            "How large the heap may become that the store lives in.",
                            row -> row.status.heapBytes(),
                            gauge("headgate_store_heap_bytes")),
                    bytes(
                            "heapLiveBytes",
                            "What the last collection of old objects left in it; 0 before the first one.",
                            row -> row.status.heapLiveBytes(),
                            gauge("headgate_store_heap_live_bytes")),
                    bytes(
                            "logBytes",
                            "Size of the log's files.",
                            row -> row.counters.logBytes(),
                            gauge("headgate_store_log_bytes")),
                    count(
                            "pendingBatches",
                            "Batches of its clients' commands that are not applied yet.",
                            row -> row.counters.pendingBatches(),
                            gauge("headgate_store_pending_batches")),
                    count(
                            "commands",
                            "Writes and other commands that its clients asked for.",
                            row -> row.counters.commands(),
                            counter("headgate_store_commands_total")),
                    count(
                            "reads",
                            "Linearizable reads that its clients asked for.",
                            row -> row.counters.reads(),
                            counter("headgate_store_reads_total")),
                    count(
                            "clientConnections",
                            "Connections of its clients.",
                            row -> row.server.openConnections(),
                            gauge("headgate_store_client_connections")),
                    count(
                            "refusedConnections",
                            "Connections that it closed at once because it had as many as it may have.",
                            row -> row.server.refusedConnections(),
                            counter("headgate_store_client_connections_refused_total")),
                    bytes(
                            "answerBytes",
                            "What answers take that its clients have not taken yet.",
                            row -> row.server.answerBytes(),
                            gauge("headgate_store_answer_bytes")),
                    count(
                            "slowClients",
                            "Connections that it closed because the client did not take its answers while others"
                                    + " waited for the room.",
                            row -> row.server.slowClients(),
                            counter("headgate_store_client_connections_slow_total")),
                    flag(
                            "isOpenToAnybody",
                            "1 if other machines may connect and nobody has to show a certificate.",
                            row -> row.server.isOpenToAnybody(),
                            gauge("headgate_store_open_to_anybody")),
                    count(
                            "format",
                            "The format in which the members have agreed to write.",
                            row -> row.status.format().agreed(),
                            gauge("headgate_store_format")),
                    count(
                            "newestFormat",
                            "The newest format that this member knows.",
                            row -> row.status.format().newest(),
                            gauge("headgate_store_format_newest")),
                    flag(
                            "isFormatHeld",
                            "1 while somebody keeps the format from rising.",
                            row -> row.status.format().isHeld(),
                            gauge("headgate_store_format_held")),
                    count(
                            "leases",
                            "Leases that have not ended.",
                            row -> row.keyspace.leaseIds().size(),
                            gauge("headgate_store_leases")),
                    count(
                            "alarms",
                            "Alarms that are raised, of all members.",
                            row -> row.status.alarms().size(),
                            gauge("headgate_store_alarms")),
                    count(
                            "errors",
                            "What is wrong with the member; `headgate store status` says it in words.",
                            row -> row.member.problems().size(),
                            gauge("headgate_store_errors")),
                    distribution(
                            "diskSync",
                            "How long the disk took to make something durable.",
                            MemberRow::syncs,
                            metric(MetricDescriptor.Type.HISTOGRAM, "headgate_store_disk_sync_seconds")));

    public static MemberRow of(StoreMember member) {
        return new MemberRow(
                member,
                member.member().status(),
                member.member().keyspace(),
                member.member().counters(),
                member.server());
    }

    Histogram syncs() {
        SyncLatencyHistogram times = member.syncTimes();
        return new Histogram(SyncLatencyHistogram.boundsSeconds(), times.counts(), times.sumSeconds());
    }
}
