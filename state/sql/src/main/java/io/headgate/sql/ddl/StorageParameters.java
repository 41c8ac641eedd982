package io.headgate.sql.ddl;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Validates the parameters in {@code WITH (...)}, which are recorded but have no effect. */
enum StorageParameters {
    TABLE(
            "fillfactor parallel_workers toast_tuple_target user_catalog_table vacuum_index_cleanup vacuum_truncate log_autovacuum_min_duration"
                    + " autovacuum_enabled autovacuum_analyze_scale_factor autovacuum_analyze_threshold autovacuum_freeze_max_age"
                    + " autovacuum_freeze_min_age autovacuum_freeze_table_age autovacuum_multixact_freeze_max_age"
                    + " autovacuum_multixact_freeze_min_age autovacuum_multixact_freeze_table_age autovacuum_vacuum_cost_delay"
                    + " autovacuum_vacuum_cost_limit autovacuum_vacuum_insert_scale_factor autovacuum_vacuum_insert_threshold"
                    + " autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold"),
    INDEX("fillfactor deduplicate_items vacuum_cleanup_index_scale_factor"),
    VIEW("check_option security_barrier security_invoker");

    private static final String TOAST = "toast.";
    private static final Set<String> BOOLEANS = Set.of(
            "autovacuum_enabled",
            "user_catalog_table",
            "vacuum_truncate",
            "deduplicate_items",
            "security_barrier",
            "security_invoker");

    private final String names;

    StorageParameters(String names) {
        this.names = " " + names + " ";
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
            } else if (this == TABLE && name.startsWith(TOAST)) {
                check(name.substring(TOAST.length()), value);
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
        if (name.contains(" ") || !names.contains(" " + name + " ")) {
            throw invalid("unrecognized parameter \"" + name + "\"");
        }
        String pattern = switch (name) {
            case "fillfactor" -> "([1-9][0-9]|100)(\\.[0-9]*)?";
            case "check_option" -> "(?i)local|cascaded";
            case "vacuum_index_cleanup" -> "(?i)auto|on|off|true|false|yes|no|1|0";
            default -> BOOLEANS.contains(name) ? "(?i)on|off|t|f|true|false|y|n|yes|no|1|0" : "-1|[0-9]*\\.?[0-9]+";
        };
        if (!value.matches(pattern)) {
            throw invalid("invalid value for parameter \"" + name + "\": " + value);
        }
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
