package io.headgate.console.pages;

import io.headgate.base.UnitText;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.data.StoreSurvey;
import io.headgate.console.data.StoreSurvey.MemberStatus;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageView;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.member.backup.BackupRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The store's members, with the leader, each member's lag, the size and the backups. Stateless. */
final class StorePage {
    private StorePage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        var view = new PageView("Store");
        if (request.sources().store() == null) {
            return view.add(new Banner(
                    StatusLevel.NEUTRAL, "This node has no store, because its configuration comes from a file."));
        }
        StoreSurvey store = request.required(request.data().members());
        store.attention()
                .forEach(item -> view.add(new Banner(
                        item.level(),
                        item.title() + ".",
                        item.detail().isEmpty() ? List.of() : List.of(item.detail()))));
        Optional<StatusResponse> largest = store.largest();
        return view.add(Cards.figures()
                        .add(
                                "Leader",
                                Cell.of(store.leader().map(MemberStatus::name).orElse("")))
                        .add(
                                "Members",
                                Cell.of(store.responding() + " of "
                                                + store.members().size())
                                        .withNote("respond"),
                                store.level())
                        .add(
                                "Revision",
                                largest.map(status -> Cell.of(status.getHeader().getRevision()))
                                        .orElse(Cell.UNKNOWN))
                        .add("Size", largest.map(StorePage::size).orElse(Cell.UNKNOWN)))
                .add(new DataTable<>("Members", store.members())
                        .keyedBy(MemberStatus::name)
                        .hint("Lag is the number of log entries by which a member is behind the most advanced one.")
                        .column("Member", member -> Cell.of(member.name()).withNote(member.url()))
                        .column(
                                "Role",
                                member -> Cell.badge(member.level(), member.role())
                                        .withNote(member.problem()))
                        .number("Applied entry", known(status -> Cell.of(status.getRaftAppliedIndex())))
                        .number("Lag", known(status -> Cell.of(store.lag(status))))
                        .number("Size", known(status -> Cell.of(Formats.bytes(status.getDbSize()))))
                        .number("Without history", known(status -> Cell.of(Formats.bytes(status.getDbSizeInUse())))))
                .add(backups(request, store));
    }

    private static DataTable<BackupRecord> backups(PageRequest request, StoreSurvey store) {
        List<BackupRecord> backups = store.backups();
        return new DataTable<>("Scheduled backups", backups == null ? List.<BackupRecord>of() : backups)
                .keyedBy(BackupRecord::member)
                .ifEmpty(
                        backups == null
                                ? "Unknown: the store has no quorum, or this node may not read them."
                                        + " Use a member's console."
                                : "No member has member.backups in its node file.")
                .column("Member", backup -> Cell.of(backup.member()))
                .column(
                        "State",
                        backup -> Cell.badge(store.level(backup), state(store.level(backup)))
                                .withNote(Objects.toString(backup.lastError(), "")))
                .column("Last verified", backup -> request.time(backup.lastVerified()))
                .column("Interval", backup -> Cell.of(UnitText.duration(backup.interval())))
                .column("Destination", backup -> Cell.of(backup.destination().toString()));
    }

    private static String state(StatusLevel level) {
        return switch (level) {
            case BAD -> "overdue";
            case WARNING -> "failing";
            case NEUTRAL -> "pending";
            case GOOD -> "current";
        };
    }

    private static Cell size(StatusResponse status) {
        long quota = status.getDbSizeQuota();
        return Cell.of(Formats.bytes(status.getDbSize())).withNote(quota == 0 ? "" : "of " + Formats.bytes(quota));
    }

    private static Function<MemberStatus, Cell> known(Function<StatusResponse, Cell> cell) {
        return member -> member.status() == null ? Cell.UNKNOWN : cell.apply(member.status());
    }
}
