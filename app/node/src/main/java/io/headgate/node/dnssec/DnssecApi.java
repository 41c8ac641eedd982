package io.headgate.node.dnssec;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.OpenApi;
import io.headgate.configuration.model.AdminRole;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** The admin routes that show and change the keys of signed zones. None returns a private key. Stateless. */
public final class DnssecApi {
    public static final String LIST = "/v1/dnssec";
    public static final String ROLL = "/v1/dnssec/roll";
    public static final String CONFIRM = "/v1/dnssec/confirm";
    public static final String FORGET_NODE = "/v1/dnssec/forget-node";
    public static final String IMPORT = "/v1/dnssec/import";
    public static final String UNSIGN = "/v1/dnssec/unsign";
    public static final String SIGN = "/v1/dnssec/sign";

    /** The body of {@link #IMPORT}. */
    public record KeyUpload(List<KeyFileText> files) {
        public KeyUpload {
            files = List.copyOf(files);
        }
    }

    /** One key file. {@link #toString} omits its content. */
    public record KeyFileText(String name, String content) {
        public KeyFileText {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(content, "content");
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private DnssecApi() {}

    /** @param requests called for each request, so that an unused API loads no classes */
    static List<AdminRoute> routes(Supplier<DnssecRequests> requests) {
        Type row = OpenApi.rowOf(() -> SignedZoneRow.RELATION);
        Parameter zone = Parameter.required("zone", Form.TEXT, "The name of a zone, such as example.com.");
        return List.of(
                AdminRoute.get(
                        LIST,
                        AdminRole.READ,
                        "Signed zones, with their DS records and next steps",
                        OpenApi.listOf(row),
                        request -> Answer.json(
                                200,
                                requests.get().list(request).stream()
                                        .map(SignedZoneRow.RELATION::json)
                                        .toList()),
                        Parameter.optional("zone", Form.TEXT, "Only this zone.")),
                AdminRoute.post(
                        ROLL,
                        AdminRole.OPERATE,
                        "Start a key rollover",
                        row,
                        request -> json(requests.get().roll(request)),
                        zone),
                AdminRoute.post(
                        CONFIRM,
                        AdminRole.ADMIN,
                        "Confirm that resolvers have the new key as a trust anchor",
                        row,
                        request -> json(requests.get().confirm(request)),
                        zone),
                AdminRoute.post(
                        FORGET_NODE,
                        AdminRole.ADMIN,
                        "Stop waiting for a node that has left with older keys",
                        row,
                        request -> json(requests.get().forgetNode(request)),
                        zone,
                        Parameter.required("node", Form.TEXT, "The name of the node.")),
                AdminRoute.post(
                                IMPORT,
                                AdminRole.ADMIN,
                                "Import the keys of a zone's previous provider",
                                row,
                                request -> json(requests.get().importKeys(request)),
                                zone)
                        .taking("JSON with files: a list of objects, each with the name and the content of a key file"),
                AdminRoute.post(
                        UNSIGN,
                        AdminRole.ADMIN,
                        "Request the removal of the DS record, and stop signing once it has expired",
                        row,
                        request -> json(requests.get().unsign(request)),
                        zone),
                AdminRoute.post(
                        SIGN,
                        AdminRole.ADMIN,
                        "Cancel unsigning, or sign an unsigned zone again",
                        row,
                        request -> json(requests.get().sign(request)),
                        zone));
    }

    private static Answer json(SignedZoneRow row) {
        return Answer.json(200, SignedZoneRow.RELATION.json(row));
    }
}
