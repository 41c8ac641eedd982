package io.headgate.sql.ddl;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Validates the parameters in {@code WITH (...)}, which are recorded. Each line of a constant's text has a name and a
 * type, followed by the bounds of a number or the choices of an enum.
 */
enum StorageParameters {
    /** The parameters of a table that can also have the prefix {@code toast.}. */
    TOAST("""
            autovacuum_enabled boolean
            autovacuum_freeze_max_age integer 100000 2000000000
            autovacuum_freeze_min_age integer 0 1000000000
            autovacuum_freeze_table_age integer 0 2000000000
            autovacuum_multixact_freeze_max_age integer 10000 2000000000
            autovacuum_multixact_freeze_min_age integer 0 1000000000
            autovacuum_multixact_freeze_table_age integer 0 2000000000
            autovacuum_vacuum_cost_delay real 0 100
            autovacuum_vacuum_cost_limit integer 1 10000
            autovacuum_vacuum_insert_scale_factor real 0 100
            autovacuum_vacuum_insert_threshold integer -1 2147483647
            autovacuum_vacuum_scale_factor real 0 100
            autovacuum_vacuum_threshold integer 0 2147483647
            log_autovacuum_min_duration integer -1 2147483647
            vacuum_index_cleanup enum auto on off true false yes no 1 0
            vacuum_truncate boolean
            """),
    TABLE("""
            autovacuum_analyze_scale_factor real 0 100
            autovacuum_analyze_threshold integer 0 2147483647
            fillfactor integer 10 100
            parallel_workers integer 0 1024
            toast_tuple_target integer 128 8160
            user_catalog_table boolean
            """),
    BTREE("""
            deduplicate_items boolean
            fillfactor integer 10 100
            vacuum_cleanup_index_scale_factor real 0 1e10
            """),
    HASH("fillfactor integer 10 100"),
    GIN("""
            fastupdate boolean
            gin_pending_list_limit integer 64 2147483647
            """),
    BRIN("""
            autosummarize boolean
            pages_per_range integer 1 131072
            """),
    VIEW("""
            check_option enum local cascaded
            security_barrier boolean
            security_invoker boolean
            """);

    private static final String TOAST_PREFIX = "toast.";
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)(e[-+]?\\d++)?");

    private final String rules;

    StorageParameters(String rules) {
        this.rules = rules;
    }

    /** Returns parameters with some set. */
    List<String> set(List<String> parameters, List<StatementOption> options) {
        var result = new ArrayList<>(reset(parameters, options));
        var seen = new HashSet<String>();
        for (StatementOption option : options) {
            String name = option.name();
            String value = Objects.requireNonNullElse(option.value(), "true");
            if (!seen.add(name)) {
                throw invalid("parameter \"" + name + "\" specified more than once");
            }
            if (this == TABLE && name.equals("oids")) {
                if (!value.matches("(?i)false|off|0")) {
                    throw SqlException.unsupported("a table WITH OIDS");
                }
            } else if (this == TABLE && name.startsWith(TOAST_PREFIX)) {
                TOAST.check(name.substring(TOAST_PREFIX.length()), value);
            } else {
                check(name, value);
                result.add(name + "=" + value);
            }
        }
        return result;
    }

    static List<String> reset(List<String> parameters, List<StatementOption> options) {
        return parameters.stream()
                .filter(parameter -> options.stream().noneMatch(option -> parameter.startsWith(option.name() + "=")))
                .toList();
    }

    private void check(String name, String value) {
        List<String> rule = (this == TABLE ? rules + TOAST.rules : rules)
                .lines()
                .map(line -> List.of(line.split(" ")))
                .filter(words -> words.getFirst().equals(name))
                .findFirst()
                .orElseThrow(() -> invalid("unrecognized parameter \"" + name + "\""));
        if (!isValid(Identifiers.fold(value), rule.get(1), rule.subList(2, rule.size()))) {
            throw invalid("invalid value for parameter \"" + name + "\": " + value + " (expected: "
                    + String.join(" ", rule.subList(1, rule.size())) + ")");
        }
    }

    private static boolean isValid(String value, String type, List<String> range) {
        if (type.equals("enum")) {
            return range.contains(value);
        }
        if (type.equals("boolean")) {
            // A unique prefix is enough.
            return Stream.of("true", "false", "yes", "no", "on", "off", "1", "0")
                            .filter(word -> word.startsWith(value))
                            .count()
                    == 1;
        }
        if (!NUMBER.matcher(value.strip()).matches()) {
            return false;
        }
        double number = type.equals("integer") ? Math.rint(Double.parseDouble(value)) : Double.parseDouble(value);
        return number >= Double.parseDouble(range.getFirst()) && number <= Double.parseDouble(range.getLast());
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
