package io.headgate.failover.postgres;

import java.util.Map;

/**
 * The contents of a PostgreSQL server's data directory and configuration files, whether or not it is running. {@link
 * PostgresControl} is the part that changes from moment to moment.
 *
 * @param facts the output of {@link #SCRIPT} by key
 */
record PostgresFiles(Map<String, String> facts) {
    /** {@code postgres -C} parses the whole configuration, as a start does. */
    private static final String SCRIPT = PostgresNode.CHECK_PROGRAMS + """
            echo "work: $work"
            echo "log: $log"
            if [ ! -e "$data/global/pg_control" ]; then
              [ ! -e "$data" ] || entries=$(ls -A "$data") || exit 1
              printf '%s\\n' "$entries" | grep -v -e '^lost+found$' -e '^pgsql_tmp.headgate' | sed 's/^/foreign: /;q'
              exit 0
            fi
            control=$("$bin/pg_controldata" -D "$data") || exit 1
            printf '%s\\n' "$control" | grep -e '^Database system identifier' -e '^Bytes per WAL segment'
            echo "version: $(cat "$data/PG_VERSION" 2>/dev/null)"
            echo "postmaster: $(head -n 4 "$data/postmaster.pid" 2>/dev/null | tr '\\n' ' ')"
            echo "signal: $(head -n 1 "$data/standby.signal" 2>/dev/null)"
            ! grep -qs 'overwritten by Patroni' "$config/postgresql.conf" || echo 'patroni: yes'
            if ! directory=$(setting data_directory 2>&1); then
              echo "configuration error: $(printf %s "$directory" | tr '\\n' ' ')"
              exit 0
            fi
            directory=$(setting data_directory 2>/dev/null)
            [ "$directory" -ef "$data" ] || echo "other directory: $directory"
            for name in port primary_conninfo primary_slot_name recovery_target_timeline cluster_name archive_mode \\
                archive_command restore_command; do
              printf '%s: %s\\n' "$name" "$(setting "$name" 2>/dev/null)"
            done
            """;

    PostgresFiles {
        facts = Map.copyOf(facts);
    }

    static PostgresFiles read(PostgresNode node) {
        String output = node.run("reading the data directory", node.script(SCRIPT), PostgresNode.SHORT);
        return new PostgresFiles(PostgresControl.parse(output).figures());
    }

    /** Returns a setting of the list in {@link #SCRIPT}; empty if it is unset or the configuration is unreadable. */
    String setting(String name) {
        return facts.getOrDefault(name, "");
    }

    /** Returns the system identifier; empty if the directory has no cluster. */
    String system() {
        return setting("Database system identifier");
    }

    boolean hasCluster() {
        return !system().isEmpty();
    }

    /** Returns the name of a file in a directory that has no cluster; empty if it is empty or absent. */
    String foreignFile() {
        return setting("foreign");
    }

    /** Returns the process ID, directory, start time and port in {@code postmaster.pid}; empty without that file. */
    String postmaster() {
        return setting("postmaster");
    }

    /** Returns the data directory that the configuration names, if it is another one than the plan's. */
    String otherDirectory() {
        return setting("other directory");
    }

    String configurationError() {
        return setting("configuration error");
    }

    boolean isFenced() {
        return setting("signal").equals(PostgresControl.FENCE_MARK);
    }

    boolean isWrittenByPatroni() {
        return facts.containsKey("patroni");
    }

    boolean isArchiving() {
        return !setting("archive_mode").equals("off");
    }

    long segmentBytes() {
        return Long.parseLong(setting("Bytes per WAL segment"));
    }

    /** Returns the prefix of Headgate's files outside the data directory; empty if no directory is writable. */
    String workPrefix() {
        return setting("work");
    }

    /** Returns the file to which {@code pg_ctl} sends the output of a server that Headgate starts. */
    String log() {
        return setting("log");
    }

    /** The facts include passwords. */
    @Override
    public String toString() {
        return "PostgresFiles[" + system() + "]";
    }
}
