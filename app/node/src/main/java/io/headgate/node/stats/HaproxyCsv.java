package io.headgate.node.stats;

import io.headgate.node.status.TrafficStatus;
import io.headgate.telemetry.RowCells;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Renders HAProxy's statistics in CSV (its management guide, section 9.1). A listener is a frontend, a pool a backend
 * and an endpoint a server. A column for which Headgate has no value is empty, as in HAProxy where one does not apply.
 */
final class HaproxyCsv {
    /** The columns of HAProxy 1.5. Later versions only append others, so readers may go by position. */
    private static final List<String> COLUMNS = List.of("""
            pxname svname qcur qmax scur smax slim stot bin bout dreq dresp ereq econ eresp wretr wredis status weight
            act bck chkfail chkdown lastchg downtime qlimit pid iid sid throttle lbtot tracked type rate rate_lim
            rate_max check_status check_code check_duration hrsp_1xx hrsp_2xx hrsp_3xx hrsp_4xx hrsp_5xx hrsp_other
            hanafail req_rate req_rate_max req_tot cli_abrt srv_abrt comp_in comp_out comp_byp comp_rsp lastsess
            last_chk last_agt qtime ctime rtime ttime""".split("\\s"));

    // The values of the column "type".
    private static final long FRONTEND = 0;
    private static final long BACKEND = 1;
    private static final long SERVER = 2;

    private final StringBuilder out = new StringBuilder("# " + String.join(",", COLUMNS) + ",\n");

    private HaproxyCsv() {}

    static String render(TrafficStatus status) {
        var csv = new HaproxyCsv();
        status.listeners().forEach(csv::addListener);
        status.pools().forEach(csv::addPool);
        return csv.out.toString();
    }

    private void addListener(RowCells listener) {
        Map<String, Long> numbers =
                new HashMap<>(Map.of("scur", listener.count("open"), "stot", listener.count("accepted")));
        if (List.of("tcp", "udp").contains(listener.text("protocol"))) {
            numbers.put("bin", listener.count("received"));
            numbers.put("bout", listener.count("sent"));
        } else {
            numbers.put("req_tot", listener.count("requests"));
            numbers.put("ereq", listener.total("refusedHeads"));
        }
        addLine(listener.text("name"), "FRONTEND", "OPEN", FRONTEND, numbers);
    }

    private void addPool(RowCells pool) {
        Map<String, Long> sums = new HashMap<>(Map.of("weight", 0L, "act", 0L, "bck", 0L));
        for (RowCells endpoint : pool.rows("endpoints")) {
            EndpointCondition state = EndpointCondition.of(endpoint);
            long requests = endpoint.count("requests");
            Map<String, Long> numbers = new HashMap<>(Map.of(
                    "qcur", endpoint.count("pending"),
                    "scur", endpoint.count("inFlight"),
                    // An endpoint of a tcp listener gets connections, and no requests.
                    "stot", requests > 0 ? requests : endpoint.count("connects"),
                    "econ", endpoint.count("connectFailures"),
                    "eresp", endpoint.count("failures")));
            long backups = Math.min(1, endpoint.count("backupLevel"));
            Map<String, Long> capacity = Map.of("weight", endpoint.count("weight"), "act", 1 - backups, "bck", backups);
            numbers.forEach((column, value) -> sums.merge(column, value, Long::sum));
            if (state.isUp()) {
                capacity.forEach((column, value) -> sums.merge(column, value, Long::sum));
            }
            numbers.putAll(capacity);
            addLine(pool.text("name"), endpoint.text("id"), state.haproxyStatus(), SERVER, numbers);
        }
        boolean isUp = sums.getOrDefault("act", 0L) + sums.getOrDefault("bck", 0L) > 0;
        addLine(pool.text("name"), "BACKEND", isUp ? "UP" : "DOWN", BACKEND, sums);
    }

    private void addLine(String proxy, String service, String status, long type, Map<String, Long> numbers) {
        for (String column : COLUMNS) {
            String value = switch (column) {
                case "pxname" -> quoted(proxy);
                case "svname" -> quoted(service);
                case "status" -> status;
                case "type" -> Long.toString(type);
                default -> Objects.toString(numbers.get(column), "");
            };
            out.append(value).append(',');
        }
        out.append('\n');
    }

    /** The path of a Unix socket may have any character. */
    private static String quoted(String text) {
        return text.chars().anyMatch(c -> c == ',' || c == '"' || c < ' ')
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }
}
