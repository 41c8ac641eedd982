package io.headgate.cli.dnssec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Json;
import io.headgate.cli.AdminClient;
import io.headgate.node.dnssec.DnssecApi;
import io.headgate.node.dnssec.SignedZoneRow;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client of {@link DnssecApi}. The message of each exception is complete for the operator. Immutable. */
record DnssecClient(AdminClient admin) {
    /** A change may wait for the store, and then for the leader's check. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns all signed zones, or the given one. */
    List<RowCells> list(@Nullable String zone) throws IOException {
        List<RowCells> rows = new ArrayList<>();
        for (Map<?, ?> row :
                send(client -> client.get(DnssecApi.LIST + (zone == null ? "" : query(zone))), Map[].class)) {
            rows.add(RowCells.of(SignedZoneRow.RELATION, row));
        }
        return rows;
    }

    RowCells post(String path, String zone) throws IOException {
        return change(client -> client.post(path + query(zone)));
    }

    RowCells forgetNode(String zone, String node) throws IOException {
        return change(
                client -> client.post(DnssecApi.FORGET_NODE + query(zone) + "&node=" + URLEncoder.encode(node, UTF_8)));
    }

    RowCells importKeys(String zone, DnssecApi.KeyUpload upload) throws IOException {
        return change(client -> client.post(DnssecApi.IMPORT + query(zone), Json.line(upload)));
    }

    private RowCells change(AdminClient.Call call) throws IOException {
        return RowCells.of(SignedZoneRow.RELATION, send(call, Map.class));
    }

    private static String query(String zone) {
        return "?zone=" + URLEncoder.encode(zone, UTF_8);
    }

    private <T> T send(AdminClient.Call call, Class<T> type) throws IOException {
        return admin.withTimeout(TIMEOUT).call(call, type);
    }
}
