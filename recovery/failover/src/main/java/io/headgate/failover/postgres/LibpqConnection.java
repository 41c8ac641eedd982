package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.PostgresLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A connection that one of PostgreSQL's programs opens on another machine.
 *
 * @param ca the PEM text that verifies the server, because the plan names the CA by a path on the runner's machine;
 *     empty if {@code conninfo} has its own TLS settings
 */
public record LibpqConnection(Conninfo conninfo, String ca) {
    /** Begins a script that {@link #supply} is applied to. It keeps the CA in a file until the script exits. */
    public static final String WITH_CA = """
            ca=$(mktemp) || exit 1
            trap 'rm -f "$ca"' EXIT
            cat > "$ca"
            [ ! -s "$ca" ] || export PGSSLROOTCERT="$ca"
            """;

    /**
     * Returns the connection parameters for a server.
     *
     * @param name of the server, for errors
     */
    public static LibpqConnection of(String name, PostgresLogin login, String host, int port) {
        Conninfo conninfo = Conninfo.of(name, login).to(host, port);
        Path ca = login.authority();
        if (ca == null) {
            return new LibpqConnection(conninfo, "");
        }
        try {
            return new LibpqConnection(conninfo.with("sslmode", "verify-full"), Files.readString(ca));
        } catch (IOException e) {
            throw new DataStoreException(
                    Kind.SETUP, "cannot read the CA file " + ca + " (expected: certificates in PEM format)", e);
        }
    }

    LibpqConnection with(Conninfo other) {
        return new LibpqConnection(other, ca);
    }

    /** Gives a script the password and the CA. */
    public Script supply(Script script) {
        return script.with(conninfo.environment()).reading(ca);
    }
}
