package io.headgate.console.data;

import io.grpc.StatusRuntimeException;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.Member;
import io.headgate.etcd.EtcdProto.MemberListRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import io.headgate.member.backup.BackupRecord;
import io.headgate.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the store, with the status of each, which needs no quorum.
 *
 * @param backups those of the members that make any; null without a quorum or the permission to read them
 * @param time when the survey was taken
 */
public record StoreSurvey(
        List<MemberStatus> members, @Nullable List<BackupRecord> backups, Instant time) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** From this share of the quota on, a member's size needs attention. */
    private static final int FULL_PERCENT = 80;

    /**
     * One member.
     *
     * @param status null if it has not responded
     * @param problem why it has not responded, or the errors that it reports
     */
    public record MemberStatus(
            String name, String url, @Nullable StatusResponse status, String problem) {
        public String role() {
            if (status == null) {
                return "unreachable";
            }
            if (status.getLeader() == 0) {
                return "no leader";
            }
            if (status.getLeader() == status.getHeader().getMemberId()) {
                return "leader";
            }
            return status.getIsLearner() ? "learner" : "follower";
        }

        public StatusLevel level() {
            return status == null || status.getLeader() == 0 || !problem.isEmpty() ? StatusLevel.BAD : StatusLevel.GOOD;
        }
    }

    /** Queries all members concurrently. If none lists them, those of {@code previous} are unreachable. Blocks. */
    static StoreSurvey read(ConsoleSources.SharedStore shared, @Nullable StoreSurvey previous, Instant now)
            throws IOException {
        StoreConnectionSettings store = shared.members();
        List<Member> members;
        try {
            members = list(store);
        } catch (IOException e) {
            if (previous == null) {
                throw e;
            }
            return previous.withoutResponses(ErrorText.of(e), now);
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<MemberStatus>> statuses = members.stream()
                    .map(member -> CompletableFuture.supplyAsync(() -> status(store, member), threads))
                    .toList();
            List<MemberStatus> all = statuses.stream()
                    .map(CompletableFuture::join)
                    .sorted(Comparator.comparing(MemberStatus::name))
                    .toList();
            return new StoreSurvey(all, backups(shared.client(), all), now);
        }
    }

    StoreSurvey withoutResponses(String problem, Instant now) {
        return new StoreSurvey(
                members.stream()
                        .map(member -> new MemberStatus(member.name, member.url, /* status= */ null, problem))
                        .toList(),
                /* backups= */ null,
                now);
    }

    /** Returns whether the members are in order, or so many are not that the store cannot work. */
    public StatusLevel level() {
        if (statuses().allMatch(status -> status.getLeader() == 0)) {
            return StatusLevel.BAD;
        }
        return responding() < members.size() ? StatusLevel.WARNING : StatusLevel.GOOD;
    }

    private static @Nullable List<BackupRecord> backups(Store store, List<MemberStatus> members) {
        if (members.stream().noneMatch(member -> member.role().equals("leader"))) {
            return null; // The read would only time out.
        }
        List<String> names = members.stream().map(MemberStatus::name).toList();
        return Attempt.at(() -> BackupRecord.readAll(store)) instanceof Attempt.Made<List<BackupRecord>>(var records)
                ? records.stream().filter(each -> names.contains(each.member())).toList()
                : null;
    }

    /** Returns whether a member's backups are overdue, failing or in order. */
    public StatusLevel level(BackupRecord backup) {
        if (backup.lastVerified() == null && backup.lastError() == null) {
            return StatusLevel.NEUTRAL; // The first one is being made.
        }
        if (backup.isOverdue(time)) {
            return StatusLevel.BAD;
        }
        return backup.lastError() == null ? StatusLevel.GOOD : StatusLevel.WARNING;
    }

    private static List<Member> list(StoreConnectionSettings store) throws IOException {
        String problem = "";
        for (StoreEndpoint endpoint : store.endpoints()) {
            try (EtcdConnection connection = store.connection(endpoint)) {
                return connection
                        .call(EtcdMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance(), TIMEOUT)
                        .getMembersList();
            } catch (StatusRuntimeException e) {
                problem = endpoint + ": " + StoreText.reason(e.getStatus());
            }
        }
        throw new IOException("no member responds (" + problem + ")");
    }

    private static MemberStatus status(StoreConnectionSettings store, Member member) {
        String name = member.getName().isEmpty() ? StoreText.id(member.getID()) : member.getName();
        String problem = "it has no client URL, so it may not have started yet";
        for (String url : member.getClientURLsList()) {
            StoreEndpoint endpoint = StoreEndpoint.parse(url).orElse(null);
            if (endpoint == null) {
                continue;
            }
            try (EtcdConnection connection = store.connection(endpoint)) {
                StatusResponse status =
                        connection.call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), TIMEOUT);
                if (status.getHeader().getMemberId() == member.getID()) {
                    return new MemberStatus(name, url, status, String.join("; ", status.getErrorsList()));
                }
                problem = "from this node, its client URL leads to another member";
            } catch (StatusRuntimeException e) {
                problem = StoreText.reason(e.getStatus());
            } catch (IOException e) {
                problem = ErrorText.of(e);
            }
        }
        return new MemberStatus(name, String.join(", ", member.getClientURLsList()), null, problem);
    }

    private Stream<StatusResponse> statuses() {
        return members.stream().map(MemberStatus::status).filter(Objects::nonNull);
    }

    public Optional<MemberStatus> leader() {
        return members.stream().filter(member -> member.role().equals("leader")).findFirst();
    }

    public long responding() {
        return statuses().count();
    }

    /** Returns the number of log entries by which a member is behind the most advanced one. */
    public long lag(StatusResponse status) {
        long newest =
                statuses().mapToLong(StatusResponse::getRaftAppliedIndex).max().orElse(0);
        return newest - status.getRaftAppliedIndex();
    }

    /** Returns the status of the member whose data is largest. */
    public Optional<StatusResponse> largest() {
        return statuses().max(Comparator.comparingLong(StatusResponse::getDbSize));
    }

    public List<AttentionItem> attention() {
        Href page = Href.to("store");
        List<AttentionItem> items = new ArrayList<>();
        if (level() == StatusLevel.BAD) {
            String detail = responding() + " of " + members.size() + " members respond. Nodes keep serving traffic.";
            items.add(new AttentionItem(
                    StatusLevel.BAD, "The store has no leader", detail, page, RunbookSection.NO_LEADER));
        }
        for (MemberStatus member : members) {
            if (member.status == null || (member.status.getLeader() != 0 && !member.problem.isEmpty())) {
                String title =
                        "Store member " + member.name + (member.status == null ? " is unreachable" : " has a problem");
                items.add(new AttentionItem(StatusLevel.WARNING, title, member.problem, page, RunbookSection.MEMBER));
            }
        }
        for (BackupRecord backup : Objects.requireNonNullElse(backups, List.<BackupRecord>of())) {
            StatusLevel level = level(backup);
            if (level == StatusLevel.BAD || level == StatusLevel.WARNING) {
                String title =
                        "The backup of " + backup.member() + (level == StatusLevel.BAD ? " is overdue" : " has failed");
                items.add(new AttentionItem(
                        level, title, Objects.toString(backup.lastError(), ""), page, RunbookSection.BACKUP));
            }
        }
        largest()
                .filter(status -> status.getDbSizeQuota() > 0)
                .map(status -> 100 * status.getDbSize() / status.getDbSizeQuota())
                .filter(percent -> percent >= FULL_PERCENT)
                .ifPresent(percent -> items.add(new AttentionItem(
                        StatusLevel.WARNING,
                        "The store uses " + percent + "% of its quota",
                        "",
                        page,
                        RunbookSection.STORE_FULL)));
        return items;
    }
}
