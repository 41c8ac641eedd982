package io.headgate.member;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.metric;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.distribution;
import static io.headgate.telemetry.StatusColumn.flag;

import io.headgate.admin.CertificateExpiry;
import io.headgate.etcd.MetricsSource;
import io.headgate.member.backup.BackupRow;
import io.headgate.process.JvmRow;
import io.headgate.replica.PeerLinkStats;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.ScrapeWriter;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metrics on a member's client port: its own, and under etcd's names those that etcd's usual alerts read and that
 * have the same meaning here. They include nothing of the node that the member may be part of, because the store's
 * clients have no admin token.
 */
record EtcdMetrics(StoreMember member) implements MetricsSource {
    private static final Relation<MemberRow> RELATION = Relation.<MemberRow>of("etcd")
            .with(
                    flag(
                            "hasLeader",
                            "Same as headgate_store_has_leader.",
                            row -> row.status().leader() != 0,
                            gauge("etcd_server_has_leader")),
                    flag(
                            "isLeader",
                            "Same as headgate_store_is_leader.",
                            row -> row.status().leader() == row.status().memberId(),
                            gauge("etcd_server_is_leader")),
                    count(
                            "leadersSeen",
                            "New leaders seen by the member.",
                            row -> row.counters().leadersSeen(),
                            counter("etcd_server_leader_changes_seen_total")),
                    count(
                            "failedCommands",
                            "Commands that failed on a timeout, a leader change or overload.",
                            row -> row.counters().failedCommands(),
                            counter("etcd_server_proposals_failed_total")),
                    bytes(
                            "storeBytes",
                            "Same as headgate_store_bytes.",
                            row -> row.status().storeBytes(),
                            gauge("etcd_mvcc_db_total_size_in_bytes")),
                    // Free pages do not count against the quota, so there is never a reason to defragment.
                    bytes(
                            "bytesInUse",
                            "Same as headgate_store_bytes.",
                            row -> row.status().storeBytes(),
                            gauge("etcd_mvcc_db_total_size_in_use_in_bytes")),
                    bytes(
                            "quotaBytes",
                            "Same as headgate_store_quota_bytes.",
                            row -> row.status().quotaBytes(),
                            gauge("etcd_server_quota_backend_bytes")),
                    distribution(
                            "commits",
                            "Time to make the pages of a checkpoint and their new root durable.",
                            row -> MemberRow.histogram(row.counters().commitTimes()),
                            metric(MetricDescriptor.Type.HISTOGRAM, "etcd_disk_backend_commit_duration_seconds")),
                    distribution(
                            "diskSync",
                            "Same as headgate_store_disk_sync_seconds.",
                            MemberRow::syncs,
                            metric(MetricDescriptor.Type.HISTOGRAM, "etcd_disk_wal_fsync_duration_seconds")));

    private static final Relation<PeerLinkStats> PEERS = Relation.<PeerLinkStats>of("etcdPeer")
            .labelled("To", link -> StoreText.id(link.member()))
            .with(
                    count(
                            "droppedMessages",
                            "Messages to a peer that were dropped, because there was no connection or its buffer was"
                                    + " full.",
                            PeerLinkStats::droppedMessages,
                            counter("etcd_network_peer_sent_failures_total")),
                    distribution(
                            "roundTrips",
                            "TCP round-trip time to a peer, sampled twice a second.",
                            link -> MemberRow.histogram(link.roundTrips()),
                            metric(MetricDescriptor.Type.HISTOGRAM, "etcd_network_peer_round_trip_time_seconds")));

    /** Adds the member's metrics, under Headgate's names and under etcd's. */
    static void add(ScrapeWriter scrape, StoreMember member) {
        List<MemberRow> rows = List.of(MemberRow.of(member));
        scrape.add(MemberRow.RELATION, rows);
        BackupRow backups = member.backupStatus();
        if (backups != null) {
            scrape.add(BackupRow.RELATION, List.of(backups));
        }
        scrape.add(RELATION, rows);
        scrape.add(PEERS, member.member().peerLinks());
        GrpcMetrics.add(scrape, member.server().methodStats());
    }

    @Override
    public String write(@Nullable String accept, OutputStream out) {
        ScrapeWriter.Format format = ScrapeWriter.Format.of(accept);
        var scrape = new ScrapeWriter(format, out);
        add(scrape, member);
        scrape.add(CertificateExpiry.RELATION, member.certificates());
        scrape.add(JvmRow.RELATION, List.of(JvmRow.now()));
        scrape.end();
        return format.contentType();
    }
}
