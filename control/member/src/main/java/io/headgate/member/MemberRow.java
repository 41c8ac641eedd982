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
import io.headgate.replica.disk.DurationHistogram;
import io.headgate.store.Keyspace;
import io.headgate.store.MemberStatus;
import io.headgate.telemetry.Histogram;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.Relation;

/** A snapshot of a store member's metrics, which docs/reference/store.md lists. */
public record MemberRow(
        StoreMember member, MemberStatus status, Keyspace keyspace, MemberCounters counters, EtcdServer server) {

    public static final Relation<MemberRow> RELATION = Relation.<MemberRow>of("storeMember")
            .with(
                    flag(
                            "hasLeader",
                            "1 if the member has a leader.",
                            row -> row.status.leader() != 0,
                            gauge("headgate_store_has_leader")),
                    flag(
                            "isLeader",
                            "1 if the member is the leader.",
                            row -> row.status.leader() == row.status.memberId(),
                            gauge("headgate_store_is_leader")),
                    count(
                            "leaderChanges",
                            "Leader changes seen by the member, including losses of the leader.",
                            row -> row.counters.leaderChanges(),
                            counter("headgate_store_leader_changes_total")),
                    count(
                            "ballotRound",
                            "Round of the current Paxos ballot; the equivalent of etcd's Raft term.",
                            row -> row.status.round(),
                            gauge("headgate_store_ballot_round")),
                    count(
                            "chosenSlot",
                            "Highest log slot that the member knows to be chosen (committed).",
                            row -> row.status.chosenSlot(),
                            gauge("headgate_store_chosen_slot")),
                    count(
                            "appliedSlot",
                            "Highest log slot that the member has applied.",
                            row -> row.status.appliedSlot(),
                            gauge("headgate_store_applied_slot")),
                    count(
                            "revision",
                            "Latest revision on the member.",
                            row -> row.status.revision(),
                            gauge("headgate_store_revision")),
                    count(
                            "compactedRevision",
                            "Revision of the last compaction; -1 before the first one.",
                            row -> row.keyspace.compactedRevision(),
                            gauge("headgate_store_compacted_revision")),
                    bytes(
                            "storeBytes",
                            "Size of the store, as counted against the quota.",
                            row -> row.status.storeBytes(),
                            gauge("headgate_store_bytes")),
                    bytes(
                            "liveBytes",
                            "Size of the store without history.",
                            row -> row.status.liveBytes(),
                            gauge("headgate_store_live_bytes")),
                    bytes(
                            "eventBytes",
                            "Size of the event store, which has its own quota.",
                            row -> row.keyspace.extensionBytes(),
                            gauge("headgate_store_event_bytes")),
                    bytes(
                            "quotaBytes",
                            "Maximum size of the store.",
                            row -> row.status.quotaBytes(),
                            gauge("headgate_store_quota_bytes")),
                    bytes(
                            "heapBytes",
                            "Maximum size of the member's Java heap.",
                            row -> row.status.heapBytes(),
                            gauge("headgate_store_heap_bytes")),
                    bytes(
                            "heapLiveBytes",
                            "Heap in use after the last old-generation collection; 0 before the first one.",
                            row -> row.status.heapLiveBytes(),
                            gauge("headgate_store_heap_live_bytes")),
                    bytes(
                            "logBytes",
                            "Size of the write-ahead log on disk.",
                            row -> row.counters.logBytes(),
                            gauge("headgate_store_log_bytes")),
                    bytes(
                            "fileBytes",
                            "Size of the page file on disk.",
                            row -> row.counters.pages().fileBytes(),
                            gauge("headgate_store_file_bytes")),
                    bytes(
                            "fileUsedBytes",
                            "Part of the page file that is in use.",
                            row -> row.counters.pages().usedBytes(),
                            gauge("headgate_store_file_used_bytes")),
                    count(
                            "fileReads",
                            "Tree nodes read from the page file because they were not in the cache.",
                            row -> row.counters.pages().nodeReads(),
                            counter("headgate_store_file_reads_total")),
                    bytes(
                            "fileWrittenBytes",
                            "Bytes written to the page file.",
                            row -> row.counters.pages().writtenBytes(),
                            counter("headgate_store_file_written_bytes_total")),
                    count(
                            "fileDamages",
                            "Times that the page file or the log was found damaged.",
                            row -> row.counters.damages(),
                            counter("headgate_store_file_damages_total")),
                    count(
                            "scrubPercent",
                            "Progress of the current pass of the background scrub; 0 between passes.",
                            row -> row.member.member().scrub().percent(),
                            gauge("headgate_store_scrub_percent")),
                    count(
                            "scrubbedSeconds",
                            "Unix time of the end of the last complete scrub; 0 before the first since the start.",
                            row -> row.member.member().scrub().completedSeconds(),
                            gauge("headgate_store_scrub_completed_timestamp_seconds")),
                    count(
                            "locksHeld",
                            "Locks that SQL transactions hold; 0 unless the member leads.",
                            row -> row.member.member().lockUsage().held(),
                            gauge("headgate_store_locks_held")),
                    count(
                            "lockWaiters",
                            "SQL transactions that wait for a lock; 0 unless the member leads.",
                            row -> row.member.member().lockUsage().waiters(),
                            gauge("headgate_store_lock_waiters")),
                    bytes(
                            "writeBufferBytes",
                            "Size of the changes in the heap that are not in the page file yet.",
                            row -> row.keyspace.bufferedBytes(),
                            gauge("headgate_store_write_buffer_bytes")),
                    count(
                            "diskFullRejections",
                            "Writes and event commands rejected because a disk was full.",
                            row -> row.counters.diskFullRejections(),
                            counter("headgate_store_disk_full_rejections_total")),
                    bytes(
                            "cacheBytes",
                            "Current size of the page cache.",
                            row -> row.counters.pages().cachedBytes(),
                            gauge("headgate_store_cache_bytes")),
                    bytes(
                            "cacheLimitBytes",
                            "Maximum size of the page cache.",
                            row -> row.member.cacheBytes(),
                            gauge("headgate_store_cache_limit_bytes")),
                    count(
                            "stateTransfers",
                            "Times that the member's data was replaced by a copy from another member.",
                            row -> row.counters.installedStates(),
                            counter("headgate_store_state_transfers_total")),
                    count(
                            "pendingBatches",
                            "Batches of client commands that are not applied yet.",
                            row -> row.counters.pendingBatches(),
                            gauge("headgate_store_pending_batches")),
                    count(
                            "commands",
                            "Writes and other commands received from clients.",
                            row -> row.counters.commands(),
                            counter("headgate_store_commands_total")),
                    count(
                            "reads",
                            "Linearizable reads received from clients.",
                            row -> row.counters.reads(),
                            counter("headgate_store_reads_total")),
                    count(
                            "clientConnections",
                            "Open client connections.",
                            row -> row.server.openConnections(),
                            gauge("headgate_store_client_connections")),
                    count(
                            "refusedConnections",
                            "Client connections rejected because the connection limit was reached.",
                            row -> row.server.refusedConnections(),
                            counter("headgate_store_client_connections_refused_total")),
                    count(
                            "waitingCalls",
                            "Open Lock, Campaign and Observe calls.",
                            row -> row.server.waitingCalls(),
                            gauge("headgate_store_waiting_calls")),
                    bytes(
                            "answerBytes",
                            "Size of the buffered responses that clients have not read yet.",
                            row -> row.server.answerBytes(),
                            gauge("headgate_store_answer_bytes")),
                    count(
                            "largeReads",
                            "Reads whose response was large enough to be sent in pieces.",
                            row -> row.server.largeReads().started(),
                            counter("headgate_store_large_reads_total")),
                    count(
                            "waitingLargeReads",
                            "Large reads that wait for memory.",
                            row -> row.server.largeReads().waiting(),
                            gauge("headgate_store_large_reads_waiting")),
                    bytes(
                            "largeReadBytes",
                            "Memory reserved for the large reads in progress.",
                            row -> row.server.largeReads().reservedBytes(),
                            gauge("headgate_store_large_read_bytes")),
                    count(
                            "rejectedLargeResponses",
                            "Requests rejected because their response was too large, or too many large reads waited.",
                            row -> row.server.largeReads().rejected(),
                            counter("headgate_store_large_responses_rejected_total")),
                    count(
                            "slowClients",
                            "Connections closed because the client read too slowly while other clients waited for"
                                    + " buffer space.",
                            row -> row.server.slowClients(),
                            counter("headgate_store_client_connections_slow_total")),
                    flag(
                            "isOpenToAnybody",
                            "1 if remote clients have full access without a password or a certificate from your own"
                                    + " CA.",
                            row -> row.server.isOpenToAnybody(),
                            gauge("headgate_store_open_to_anybody")),
                    flag(
                            "isAuthEnabled",
                            "1 if authentication is enabled.",
                            row -> row.keyspace.auth().isEnabled(),
                            gauge("headgate_store_auth_enabled")),
                    count(
                            "failedLogins",
                            "Logins rejected for their user name or password.",
                            row -> row.server.failedLogins(),
                            counter("headgate_store_auth_failed_logins_total")),
                    count(
                            "format",
                            "Data format that the members have agreed to write.",
                            row -> row.status.format().agreed(),
                            gauge("headgate_store_format")),
                    count(
                            "newestFormat",
                            "Newest data format that the member supports.",
                            row -> row.status.format().newest(),
                            gauge("headgate_store_format_newest")),
                    flag(
                            "isFormatHeld",
                            "1 if format upgrades are on hold.",
                            row -> row.status.format().isHeld(),
                            gauge("headgate_store_format_held")),
                    count(
                            "leases",
                            "Active leases.",
                            row -> row.keyspace.leaseIds().size(),
                            gauge("headgate_store_leases")),
                    count(
                            "alarms",
                            "Active alarms in the whole cluster.",
                            row -> row.status.alarms().size(),
                            gauge("headgate_store_alarms")),
                    count(
                            "errors",
                            "Number of current errors on the member; `headgate store status` lists them.",
                            row -> row.member.problems().size(),
                            gauge("headgate_store_errors")),
                    distribution(
                            "diskSync",
                            "Duration of fsync calls.",
                            MemberRow::syncs,
                            metric(MetricDescriptor.Type.HISTOGRAM, "headgate_store_disk_sync_seconds")),
                    distribution(
                            "checkpoint",
                            "Duration of checkpoints of the page file.",
                            row -> histogram(row.counters.checkpointTimes()),
                            metric(MetricDescriptor.Type.HISTOGRAM, "headgate_store_checkpoint_seconds")));

    public static MemberRow of(StoreMember member) {
        return new MemberRow(
                member,
                member.member().status(),
                member.member().keyspace(),
                member.member().counters(),
                member.server());
    }

    Histogram syncs() {
        return histogram(member.syncTimes());
    }

    static Histogram histogram(DurationHistogram times) {
        return new Histogram(DurationHistogram.boundsSeconds(), times.counts(), times.sumSeconds());
    }
}
