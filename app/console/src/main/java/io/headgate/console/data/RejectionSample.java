package io.headgate.console.data;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Some rows of {@code recent_errors}, without those of scanners. A scanner is a client that presents no credentials and
 * requests another path nearly every time.
 *
 * @param genuine the other rows, newest first
 * @param size the number of all rows
 */
record RejectionSample(List<DataRow> genuine, int size) {
    private static final int MIN_SCANNED_PATHS = 5;
    private static final double SCANNED_SHARE = 0.8;

    static RejectionSample of(List<DataRow> rows) {
        Set<String> scanners = RowGroup.of(rows, "client").stream()
                .filter(RejectionSample::isScanner)
                .map(client -> client.text("client"))
                .collect(Collectors.toSet());
        return new RejectionSample(
                rows.stream()
                        .filter(row -> !scanners.contains(row.text("client")))
                        .toList(),
                rows.size());
    }

    private static boolean isScanner(RowGroup client) {
        long paths =
                client.rows().stream().map(row -> row.text("path")).distinct().count();
        int withCredentials =
                client.count(row -> row.has("user_name") || row.text("reason").equals("auth-invalid"));
        return paths >= MIN_SCANNED_PATHS
                && paths >= SCANNED_SHARE * client.rows().size()
                && 2 * withCredentials < client.rows().size();
    }

    /** Returns whether most rows are those of scanners. */
    boolean isScan() {
        return 2 * genuine.size() < size;
    }
}
