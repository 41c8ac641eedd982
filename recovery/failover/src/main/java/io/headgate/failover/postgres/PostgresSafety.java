package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost;
import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The checks that precede every action on a PostgreSQL server. Stateless.
 *
 * <h2>The five rules</h2>
 *
 * <ol>
 *   <li><b>Verify the target.</b> Every action starts with {@link #verifyDirectory} or {@link #verifyServer}. They also
 *       reject a server that a manager such as Patroni controls. {@code --force} does not skip them.
 *   <li><b>Never delete a data directory.</b> Only {@link PostgresDirectory} replaces data. It moves the old data
 *       aside, and saves the diverged WAL before {@code pg_rewind}.
 *   <li><b>Check the undo first.</b> {@link #restartProblems} runs before a server is stopped or promoted. Evidence
 *       that cannot be read is a problem, not a pass.
 *   <li><b>Preserve settings.</b> {@link PostgresUpstream} changes only the address in {@code primary_conninfo}, {@link
 *       PostgresDirectory} carries configuration files over, and {@link PostgresNode} repeats a server's command line.
 *   <li><b>Check the result.</b> {@link PostgresAudit} runs after every run.
 * </ol>
 */
record PostgresSafety(PostgresCluster cluster) {
    /** Prints one line for each reason why a start would fail that {@code postgres -C} does not detect. */
    private static final String STARTABLE = """
            [ -w "$data" ] || echo "$data is not writable by $(id -un). Check run-by."
            [ -O "$data" ] || [ "$1" = command ] || echo "$data does not belong to $(id -un). Check run-by."
            case $(stat -L -c %a "$data" 2>/dev/null) in
              *700 | *750 | '') ;;
              *) echo "$data has permissions that PostgreSQL rejects. Run chmod 700 on it." ;;
            esac
            cd "$data" || exit 1
            setting data_directory >/dev/null 2>&1 || exit 0
            if [ "$(setting ssl)" = on ]; then
              for name in ssl_cert_file ssl_key_file; do
                [ -r "$(setting $name)" ] || echo "$name = $(setting $name) is not readable."
              done
            fi
            [ "$1" = command ] || setting unix_socket_directories | tr , '\\n' | tr -d '"' | while read -r directory; do
              case $directory in
                /*) [ -w "$directory" ] || echo "unix_socket_directories: $directory is not writable." ;;
              esac
            done
            """;

    private static final String HBA_ERRORS =
            "SELECT line_number, error FROM pg_hba_file_rules WHERE error IS NOT NULL ORDER BY 1 LIMIT 3";

    /**
     * Verifies that the data directory belongs to the server that the plan describes, or is empty.
     *
     * @throws DataStoreException {@link Kind#SETUP} if it does not; {@link Kind#REFUSED} if a manager controls it
     */
    PostgresFiles verifyDirectory(PostgresNode node) {
        PostgresFiles files = PostgresFiles.read(node);
        Map<String, PostgresIdentity> answers = identities();
        rejectManaged(node, answers);
        PostgresIdentity.mismatch(node, files, answers).ifPresent(reason -> {
            throw new DataStoreException(Kind.SETUP, reason);
        });
        if (files.isWrittenByPatroni()) {
            throw managed(node, "Patroni");
        }
        return files;
    }

    /** As {@link #verifyDirectory}, for actions that need the data to be there. */
    PostgresFiles verifyCluster(PostgresNode node) {
        PostgresFiles files = verifyDirectory(node);
        if (!files.hasCluster()) {
            throw new DataStoreException(
                    Kind.SETUP,
                    node.name() + ": " + node.server().data() + " is empty or missing. Check data and run-by.");
        }
        return files;
    }

    /** Verifies a running server without access to its machine, for actions that use only SQL. */
    void verifyServer(PostgresNode node) {
        String system = cluster.query(node, PostgresIdentity::read).system();
        Map<String, PostgresIdentity> answers = identities();
        rejectManaged(node, answers);
        answers.forEach((name, other) -> {
            if (cluster.node(name).isMain() && !other.system().equals(system)) {
                throw new DataStoreException(
                        Kind.SETUP,
                        node.name() + " and " + name + " are different clusters: their system identifiers are " + system
                                + " and " + other.system() + ". Check host and port.");
            }
        });
    }

    private Map<String, PostgresIdentity> identities() {
        var byName = new LinkedHashMap<String, PostgresIdentity>();
        cluster.queryEach(cluster.nodes(), PostgresIdentity::read).forEach((node, its) -> byName.put(node.name(), its));
        return byName;
    }

    /** A manager on any server of the cluster would react to what is done to another one. */
    private void rejectManaged(PostgresNode node, Map<String, PostgresIdentity> answers) {
        answers.forEach((name, identity) -> {
            if (!identity.manager().isEmpty()) {
                throw managed(name.equals(node.name()) ? node : cluster.node(name), identity.manager());
            }
        });
    }

    private static DataStoreException managed(PostgresNode node, String manager) {
        return new DataStoreException(
                Kind.REFUSED,
                node.name() + " is controlled by " + manager
                        + ", so Headgate does not act on the servers directly. Use "
                        + (manager.equals("Patroni") ? "patroni" : "commands") + " instead of postgres in the plan.");
    }

    /** Returns the reasons why the server might not start again after a stop, including what could not be checked. */
    List<String> restartProblems(PostgresNode node, PostgresFiles files) {
        List<String> problems = new ArrayList<>();
        if (!files.configurationError().isEmpty()) {
            problems.add("its configuration is invalid: " + files.configurationError());
        }
        List<String> start = node.server().start();
        if (!start.isEmpty() && !CommandHost.canRun(start.getFirst())) {
            problems.add("the start command " + start.getFirst() + " is not an executable file");
        }
        try {
            Script script = node.script(STARTABLE, start.isEmpty() ? "pg_ctl" : "command");
            node.run("checking that the server can start", script, PostgresNode.SHORT)
                    .lines()
                    .forEach(problems::add);
            for (Row rule : cluster.query(node, session -> session.rows(HBA_ERRORS))) {
                problems.add("line " + rule.text("line_number") + " of pg_hba.conf is invalid: " + rule.text("error"));
            }
        } catch (DataStoreException e) {
            // A role that may not read pg_hba.conf cannot fail over either, which has its own finding.
            if (e.kind() != Kind.SETUP) {
                problems.add("the check failed: " + e.getMessage());
            }
        }
        return problems;
    }
}
