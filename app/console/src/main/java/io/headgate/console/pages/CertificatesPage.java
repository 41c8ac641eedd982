package io.headgate.console.pages;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import java.time.Instant;
import java.util.List;

/** Managed certificates and certificate files, the earliest expiry first. Stateless. */
final class CertificatesPage {
    /** Leaves room for the advice. */
    private static final int MAX_ERROR_CHARS = 500;

    private CertificatesPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        var view = new PageView("Certificates");
        if (fleet.managedCertificates().isEmpty() && fleet.certificateFiles().isEmpty()) {
            return view.add(new Banner(
                    StatusLevel.NEUTRAL, "No certificate is in use. Set tls on a host to obtain one automatically."));
        }
        return view.add(InputForm.search(request.self(), "Search by name, file or state"))
                .add(managed(
                        request,
                        request.search(
                                fleet.managedCertificates(),
                                name -> name.first().searchText("name", "issuer", "state"))))
                .add(files(
                        request,
                        request.search(
                                fleet.certificateFiles(), file -> file.first().searchText("file", "use", "names"))));
    }

    private static DataTable<RowGroup> managed(PageRequest request, List<RowGroup> names) {
        return new DataTable<>("Managed certificates", names)
                .paged(request.self(), "managed")
                .keyedBy(name -> name.text("name"))
                .column("Name", name -> Cell.of(name.text("name")))
                .column("State", name -> managedState(name.first()))
                .column("Issuer", name -> Cell.of(name.text("issuer")))
                .column("Expires", name -> request.time(name.first().time("not_after")))
                .column(
                        "Next order",
                        name -> request.time(
                                name.first().time(name.first().has("next_attempt") ? "next_attempt" : "renew_at")))
                .buttons(name -> ConsoleAction.RENEW.button(request, name.text("name")));
    }

    /** Returns the state of a row of {@code managed_certificates}, with its error and the whole advice. */
    static Cell managedState(DataRow name) {
        String error = Formats.line(name.text("last_error"), MAX_ERROR_CHARS);
        String note = error.isEmpty() ? "" : error + (error.endsWith(".") ? " " : ". ") + name.text("advice");
        return Cell.badge(level(name), name.text("state")).withNote(note.strip());
    }

    private static StatusLevel level(DataRow name) {
        return switch (name.text("state")) {
            case "failed", "revoked", "expired" -> StatusLevel.BAD;
            case "pending" -> StatusLevel.NEUTRAL;
            default -> name.flag("is_overdue") || name.has("last_error") ? StatusLevel.WARNING : StatusLevel.GOOD;
        };
    }

    private static DataTable<RowGroup> files(PageRequest request, List<RowGroup> files) {
        return new DataTable<>("Certificate files", files)
                .paged(request.self(), "files")
                .keyedBy(file -> file.text("file") + file.text("ends"))
                .column(
                        "Names and file",
                        file -> file.first().texts("names").isEmpty()
                                ? Cell.code(file.text("file"))
                                : Cell.of(ProblemCollector.listed(file.first().texts("names")))
                                        .withNote(file.text("file")))
                .column("State", file -> fileState(file.first(), request.now()))
                .column("Used by", file -> Cell.of(user(file.first())).withNote("on " + file.nodes()))
                .column(
                        "Expires",
                        file -> request.time(file.first().time("ends")).withNote(firstToExpire(file.first())));
    }

    private static String firstToExpire(DataRow file) {
        if (file.has("limiting_ca")) {
            return "CA certificate " + file.text("limiting_ca");
        }
        return file.texts("names").isEmpty() ? "" : "leaf certificate";
    }

    /** Returns the state of a row of {@code certificates}, with the problem of its chain. */
    static Cell fileState(DataRow file, Instant now) {
        return state(file, now).withNote(Formats.sentence(file.text("problem")));
    }

    private static String user(DataRow file) {
        return file.has("machine_role") ? "enrolled " + file.text("machine_role") : file.text("use");
    }

    private static Cell state(DataRow file, Instant now) {
        if (file.hasPassed("ends", now)) {
            return Cell.badge(StatusLevel.BAD, file.has("limiting_ca") ? "intermediate expired" : "expired");
        }
        if (file.has("problem")) {
            return Cell.badge(StatusLevel.WARNING, "chain problem");
        }
        if (file.flag("machine_is_renewal_failing")) {
            return Cell.badge(StatusLevel.WARNING, "renewal failing");
        }
        return file.hasPassed("due", now)
                ? Cell.badge(StatusLevel.WARNING, "renewal overdue")
                : Cell.badge(StatusLevel.GOOD, "valid");
    }
}
