package io.headgate.console.data;

import io.headgate.configuration.yaml.ProblemCollector;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of certificate files and managed certificates. Stateless. */
final class CertificateAttention {
    private CertificateAttention() {}

    /** Takes the rows of the tables {@code certificates} and {@code managed_certificates}. */
    static List<AttentionItem> of(List<DataRow> files, List<DataRow> managed, Instant now) {
        Predicate<DataRow> isImpaired =
                row -> row.has("problem") || (row.hasPassed("due", now) && !row.has("machine_role"));
        return Stream.of(
                        byCertificate(files.stream().filter(isImpaired).toList())
                                .map(file -> ofFile(file, now)),
                        groups(files, row -> row.flag("machine_is_renewal_failing"), "node")
                                .map(node -> ofMachine(node, now)),
                        groups(managed, CertificateAttention::isLate, "name").map(name -> ofName(name, now)))
                .flatMap(Function.identity())
                .toList();
    }

    private static Stream<RowGroup> groups(List<DataRow> rows, Predicate<DataRow> condition, String key) {
        return RowGroup.of(rows.stream().filter(condition).toList(), key).stream();
    }

    private static Stream<RowGroup> byCertificate(List<DataRow> files) {
        return files.stream()
                .collect(Collectors.groupingBy(CertificateAttention::fileName, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(RowGroup::new);
    }

    /** Each node keeps its copy of a carried file in its own data directory. */
    private static String fileName(DataRow file) {
        return file.text("file").replaceFirst("^.*/carried/[0-9a-f]+/", "");
    }

    private static AttentionItem ofFile(RowGroup group, Instant now) {
        DataRow file = group.first();
        boolean hasExpired = file.hasPassed("ends", now);
        StatusLevel level = hasExpired ? StatusLevel.BAD : StatusLevel.WARNING;
        String state = hasExpired ? " has expired" : " expires soon";
        List<String> names = file.texts("names");
        String subject = names.isEmpty() ? fileName(file) : "for " + ProblemCollector.listed(names);
        String use = (names.isEmpty() ? "Used by " : fileName(file) + " is used by ") + file.text("use") + " on "
                + group.nodes();
        Href page = Href.to("certificates").with("q", fileName(file));
        if (!file.has("problem")) {
            return new AttentionItem(level, "Certificate " + subject + state, use, page, RunbookSection.CERTIFICATE);
        }
        String title = file.has("limiting_ca") && file.hasPassed("due", now)
                ? "An intermediate of certificate " + subject + state
                : "The chain of certificate " + subject + " may be rejected";
        return new AttentionItem(
                level, title, use + ": " + file.text("problem"), page, RunbookSection.CERTIFICATE_CHAIN);
    }

    private static AttentionItem ofMachine(RowGroup node, Instant now) {
        boolean hasExpired = node.first().hasPassed("ends", now);
        return new AttentionItem(
                hasExpired ? StatusLevel.BAD : StatusLevel.WARNING,
                "The certificate of " + node.nodes() + (hasExpired ? " has expired" : " is not being renewed"),
                "The machine needs it to use the store",
                Href.to("certificates"),
                RunbookSection.MACHINE_CERTIFICATE);
    }

    /** A first order counts as overdue, but is no problem until it fails or has to wait. */
    private static boolean isLate(DataRow name) {
        return name.count("failures") > 0
                || hasBadChain(name)
                || (name.flag("is_overdue") && (name.has("not_after") || name.has("last_error")));
    }

    private static boolean hasBadChain(DataRow name) {
        return name.text("last_error").startsWith("the certificate may be rejected");
    }

    private static AttentionItem ofName(RowGroup group, Instant now) {
        DataRow row = group.first();
        String name = row.text("name");
        String detail = group.anyText("last_error");
        Href page = Href.to("certificates").with("q", name);
        if (hasBadChain(row)) {
            return new AttentionItem(
                    row.hasPassed("not_after", now) ? StatusLevel.BAD : StatusLevel.WARNING,
                    "The chain of certificate for " + name + " may be rejected",
                    detail,
                    page,
                    RunbookSection.CERTIFICATE_CHAIN);
        }
        boolean isWaiting = !row.has("not_after") && row.count("failures") == 0;
        return new AttentionItem(
                row.flag("is_overdue") && !isWaiting ? StatusLevel.BAD : StatusLevel.WARNING,
                isWaiting
                        ? "The first certificate for " + name + " is delayed"
                        : "No new certificate could be obtained for " + name,
                detail,
                page,
                RunbookSection.CERTIFICATE_ORDER);
    }
}
