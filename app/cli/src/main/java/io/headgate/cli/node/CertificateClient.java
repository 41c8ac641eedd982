package io.headgate.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.certificates.node.CertificateApi;
import io.headgate.certificates.node.ManagedCertificateRow;
import io.headgate.cli.AdminClient;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client of {@link CertificateApi}. The message of each exception is complete for the operator. Immutable. */
record CertificateClient(AdminClient admin) {

    /** Returns all managed names, or the given one. */
    List<RowCells> list(@Nullable String name) throws IOException {
        String path = CertificateApi.LIST + (name == null ? "" : query(name));
        List<RowCells> rows = new ArrayList<>();
        for (Map<?, ?> row : admin.call(client -> client.get(path), Map[].class)) {
            rows.add(RowCells.of(ManagedCertificateRow.RELATION, row));
        }
        return rows;
    }

    String localRoot() throws IOException {
        return admin.call(client -> client.get(CertificateApi.ROOT), CertificateApi.LocalRoot.class)
                .pem();
    }

    /** Requests a renewal, and returns the name's state before it. */
    RowCells renew(String name) throws IOException {
        return submit(CertificateApi.RENEW + query(name));
    }

    /** Requests a revocation, and returns the name's state before it. */
    RowCells revoke(String name, String reason) throws IOException {
        return submit(CertificateApi.REVOKE + query(name) + "&reason=" + reason);
    }

    private RowCells submit(String path) throws IOException {
        return RowCells.of(ManagedCertificateRow.RELATION, admin.call(client -> client.post(path), Map.class));
    }

    private static String query(String name) {
        return "?name=" + URLEncoder.encode(name, UTF_8);
    }
}
