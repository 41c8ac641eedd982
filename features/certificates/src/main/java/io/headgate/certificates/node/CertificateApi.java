package io.headgate.certificates.node;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.admin.OpenApi;
import io.headgate.base.ErrorText;
import io.headgate.configuration.model.AdminRole;
import java.io.IOException;
import java.lang.reflect.Type;
import java.net.IDN;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The admin routes that list, renew and revoke managed certificates. None returns a private key. Thread-safe. */
public final class CertificateApi {
    public static final String LIST = "/v1/certs";
    public static final String ROOT = "/v1/certs/root";
    public static final String RENEW = "/v1/certs/renew";
    public static final String REVOKE = "/v1/certs/revoke";

    /** The reasons for a revocation, beginning with the default. */
    public static final List<String> REASONS =
            List.of("unspecified", "key-compromise", "superseded", "cessation-of-operation");

    /** The response of {@link #ROOT}, which is empty until the local CA has issued a certificate. */
    public record LocalRoot(String pem) {}

    private final Supplier<@Nullable CertificateService> running;

    private CertificateApi(Supplier<@Nullable CertificateService> running) {
        this.running = running;
    }

    static List<AdminRoute> routes(Supplier<@Nullable CertificateService> running) {
        var api = new CertificateApi(running);
        Type row = OpenApi.rowOf(() -> ManagedCertificateRow.RELATION);
        Parameter name = Parameter.required("name", Form.TEXT, "A managed name, such as *.example.com.");
        return List.of(
                AdminRoute.get(
                        LIST,
                        AdminRole.READ,
                        "Managed certificates, sorted by name",
                        OpenApi.listOf(row),
                        api::list,
                        Parameter.optional("name", Form.TEXT, "Only this name.")),
                AdminRoute.get(
                        ROOT, AdminRole.READ, "Root certificate of the local CA", LocalRoot.class, _ -> api.root()),
                AdminRoute.post(
                        RENEW,
                        AdminRole.OPERATE,
                        "Request a renewal, and return the name's state before the request",
                        row,
                        request -> api.submit(request, CertificateService::renew),
                        name),
                AdminRoute.post(
                        REVOKE,
                        AdminRole.ADMIN,
                        "Request revocation and replacement, and return the name's state before the request",
                        row,
                        api::revoke,
                        name,
                        Parameter.optional("reason", Form.TEXT, "One of " + String.join(", ", REASONS) + ".")));
    }

    private Answer list(Request request) {
        CertificateService service = running.get();
        List<ManagedCertificateRow> rows;
        if (request.parameters().containsKey("name")) {
            rows = List.of(row(service(), request));
        } else {
            rows = service == null ? List.of() : service.rows();
        }
        return Answer.json(
                200, rows.stream().map(ManagedCertificateRow.RELATION::json).toList());
    }

    private Answer root() {
        CertificateService service = running.get();
        return Answer.json(200, new LocalRoot(service == null ? "" : service.localRoot()));
    }

    private Answer revoke(Request request) {
        String reason = request.parameters().getOrDefault("reason", REASONS.getFirst());
        if (!REASONS.contains(reason)) {
            throw new Refused(400, "reason: " + reason, REASONS);
        }
        return submit(request, (service, name) -> service.revoke(name, reason));
    }

    @FunctionalInterface
    private interface Submission {
        void submit(CertificateService service, String name) throws IOException;
    }

    /** Responds with the earlier state, so that a client which polls can recognize the outcome. */
    private Answer submit(Request request, Submission submission) {
        CertificateService service = service();
        ManagedCertificateRow before = row(service, request);
        try {
            submission.submit(service, before.name());
        } catch (IllegalArgumentException rejected) {
            throw new Refused(409, String.valueOf(rejected.getMessage()), List.of());
        } catch (IOException e) {
            throw new Refused(503, "cannot store the request: " + ErrorText.of(e), List.of());
        }
        return Answer.json(200, ManagedCertificateRow.RELATION.json(before));
    }

    private CertificateService service() {
        CertificateService service = running.get();
        if (service == null) {
            throw new Refused(404, "no host of the active configuration has an issuer", List.of());
        }
        return service;
    }

    private static String canonical(String name) {
        try {
            return IDN.toASCII(name.replaceFirst("\\.$", "")).toLowerCase(Locale.ROOT);
        } catch (IllegalArgumentException _) {
            return name;
        }
    }

    private static ManagedCertificateRow row(CertificateService service, Request request) {
        String name = canonical(request.parameter("name"));
        return service.row(name)
                .orElseThrow(() -> new Refused(
                        404,
                        name + " has no managed certificate of its own. Run headgate certs list for the names.",
                        List.of()));
    }
}
