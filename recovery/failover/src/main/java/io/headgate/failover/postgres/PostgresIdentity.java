package io.headgate.failover.postgres;

import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The identity that a running server reports, and its comparison with a data directory. The comparison is sans-I/O.
 *
 * @param system the system identifier, which a primary shares with its standbys
 * @param postmaster as {@link PostgresFiles#postmaster}; empty if the role may not read files
 * @param manager the software that controls the server, such as {@code Patroni}; empty if none is detected
 */
public record PostgresIdentity(String system, String postmaster, String manager) {
    private static final int POSTMASTER_LINES = 4;

    private static final String QUERY = """
            SELECT (SELECT system_identifier FROM pg_control_system()) AS system,
              has_function_privilege('pg_read_file(text)', 'EXECUTE') AS reads,
              CASE
                WHEN EXISTS (SELECT FROM pg_stat_activity WHERE application_name LIKE 'Patroni%') THEN 'Patroni'
                WHEN EXISTS (SELECT FROM pg_stat_activity WHERE application_name IN ('repmgr', 'repmgrd')) THEN 'repmgr'
                WHEN EXISTS (SELECT FROM pg_stat_activity WHERE application_name LIKE 'pgautofailover%')
                  OR EXISTS (SELECT FROM pg_settings
                    WHERE name = 'primary_slot_name' AND setting LIKE 'pgautofailover%')
                  THEN 'pg_auto_failover'
                WHEN current_setting('cnpg.config_sha256', true) <> '' THEN 'CloudNativePG'
                WHEN EXISTS (SELECT FROM pg_settings WHERE name ~ '^(rds|cloudsql|alloydb|azure)[.]')
                  THEN 'a cloud provider'
              END AS manager
            """;

    public static PostgresIdentity read(PostgresConnection session) {
        Row row = session.row(QUERY);
        String pidFile = row.is("reads")
                ? session.row("SELECT pg_read_file('postmaster.pid') AS file").text("file")
                : "";
        String postmaster = pidFile.lines().limit(POSTMASTER_LINES).collect(Collectors.joining(" "));
        return new PostgresIdentity(row.text("system"), postmaster, row.text("manager"));
    }

    /**
     * Returns why a data directory is not that of the server which the plan describes.
     *
     * @param answers the identities of the data store's servers that answer, by name
     */
    static Optional<String> mismatch(PostgresNode node, PostgresFiles files, Map<String, PostgresIdentity> answers) {
        PostgresServerSpec server = node.server();
        String directory = node.name() + ": " + server.data();
        PostgresIdentity own = answers.get(node.name());
        if (!files.hasCluster()) {
            return own == null && files.foreignFile().isEmpty()
                    ? Optional.empty()
                    : Optional.of(directory + " is not a PostgreSQL data directory. Check data and run-by.");
        }
        for (var other : answers.entrySet()) {
            if (!other.getValue().system.equals(files.system())) {
                return Optional.of(directory + " belongs to another cluster: its system identifier is " + files.system()
                        + ", and the server of " + other.getKey() + " has " + other.getValue().system
                        + ". Check data, host and port.");
            }
        }
        if (!files.otherDirectory().isEmpty()) {
            return Optional.of(
                    directory + " is not the data_directory of the configuration in " + server.configuration()
                            + ", which is " + files.otherDirectory() + ". Check data and configuration.");
        }
        if (own != null && !own.postmaster.isEmpty()) {
            return own.postmaster.equals(files.postmaster())
                    ? Optional.empty()
                    : Optional.of(directory + " does not belong to the server at " + server.host() + ":" + server.port()
                            + ": their postmaster.pid files differ. Check data and run-by.");
        }
        for (var other : answers.entrySet()) {
            String postmaster = other.getValue().postmaster;
            if (!postmaster.isEmpty() && postmaster.equals(files.postmaster())) {
                return Optional.of(
                        directory + " belongs to the server of " + other.getKey() + ". Check data and run-by.");
            }
        }
        return files.isFenced() ? Optional.empty() : portMismatch(node, files);
    }

    /** Without a running server to compare with, the port tells apart copies of one cluster on one machine. */
    private static Optional<String> portMismatch(PostgresNode node, PostgresFiles files) {
        PostgresServerSpec server = node.server();
        if (!files.configurationError().isEmpty()) {
            return Optional.of(node.name() + ": the configuration in " + server.configuration() + " cannot be read: "
                    + files.configurationError());
        }
        String port = files.setting("port");
        return port.equals(String.valueOf(server.port())) || port.equals(String.valueOf(server.internalPort()))
                ? Optional.empty()
                : Optional.of(node.name() + ": the server in " + server.data() + " is configured for port " + port
                        + ", not " + server.port() + ". Check data, or set internal-port if the port is forwarded.");
    }
}
