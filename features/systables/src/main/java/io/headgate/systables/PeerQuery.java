package io.headgate.systables;

import io.headgate.base.Json;
import io.headgate.fleet.secrets.FleetCipher;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SystemTable.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request from one node to another for rows of its system tables. It is sealed with the secret that nodes share, so
 * neither a certificate from the store's CA nor a process on the same machine is enough to get a response. The response
 * begins with the request's id, also sealed.
 *
 * @param id a random request id
 * @param by the requesting node
 * @param parts the requested tables and their bounds
 * @param user the SQL user, as authenticated by the requesting node
 * @param mayReadAll whether the user has the role {@code admin} on that node
 * @param cancellation a statement that the receiving node must also cancel; null if none
 */
record PeerQuery(
        String id,
        String by,
        List<Part> parts,
        String user,
        boolean mayReadAll,
        @Nullable StatementCancellation cancellation) {
    /** A line has to end before: more than all tables' names take. */
    static final int MOST_CHARACTERS = 64 << 10;

    /** What gossip seals begins otherwise, so that neither is taken for the other. */
    private static final String PURPOSE = "ask ";

    /**
     * Rows of one table.
     *
     * @param edges of {@code bounds}, whose values JSON has in its own way
     */
    record Part(String table, List<Edge> edges) {
        static Part of(String table, List<Bound> bounds) {
            return new Part(
                    table,
                    bounds.stream()
                            .map(bound -> new Edge(
                                    bound.column(),
                                    TableRowCodec.sent(bound.least()),
                                    TableRowCodec.sent(bound.most())))
                            .toList());
        }

        /** Those that this node understands: a column that it does not have bounds nothing. */
        List<Bound> bounds(SystemTableDefinition its) {
            List<Bound> bounds = new ArrayList<>();
            for (Edge edge : edges) {
                its.told().stream()
                        .filter(column -> column.name().equals(edge.column()))
                        .map(column -> new Bound(
                                edge.column(),
                                TableRowCodec.value(edge.least(), column.type()),
                                TableRowCodec.value(edge.most(), column.type())))
                        .forEach(bounds::add);
            }
            return bounds;
        }
    }

    /** A {@link Bound}, as it is sent. */
    record Edge(
            String column, @Nullable Object least, @Nullable Object most) {}

    PeerQuery {
        parts = List.copyOf(parts);
    }

    Request asked() {
        return new Request(user, mayReadAll, /* revision= */ 0, Set.of());
    }

    String line(FleetCipher seal) {
        return sealed(Json.line(this), seal);
    }

    static PeerQuery read(String line, FleetCipher seal) throws IOException {
        return Json.read(opened(line, seal).getBytes(StandardCharsets.UTF_8), PeerQuery.class);
    }

    /** What an answer begins with. */
    String greeting(FleetCipher seal) {
        return sealed(id, seal);
    }

    /** Whether an answer begins as it should. */
    boolean isGreeting(String line, FleetCipher seal) throws IOException {
        return opened(line, seal).equals(id);
    }

    private static String sealed(String text, FleetCipher seal) {
        return Base64.getEncoder().encodeToString(seal.encrypt((PURPOSE + text).getBytes(StandardCharsets.UTF_8)));
    }

    private static String opened(String line, FleetCipher seal) throws IOException {
        try {
            String text = new String(seal.decrypt(Base64.getDecoder().decode(line)), StandardCharsets.UTF_8);
            if (text.startsWith(PURPOSE)) {
                return text.substring(PURPOSE.length());
            }
        } catch (IllegalArgumentException | GeneralSecurityException _) {
            // As if it were sealed for something else.
        }
        throw new IOException("the peer does not have the nodes' secret");
    }
}
