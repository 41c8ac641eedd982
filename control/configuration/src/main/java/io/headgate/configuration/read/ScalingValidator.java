package io.headgate.configuration.read;

import io.headgate.configuration.file.FileUse;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates autoscaling settings against the pools and sites that they refer to. Used for one read of a configuration.
 */
final class ScalingValidator {
    /** Pools whose endpoints come and go, so that there may be none at first. */
    private final Set<String> filled = new HashSet<>();

    /**
     * Records what is wrong.
     *
     * @param entries of the top-level key, which have been read
     * @param configs what came of those that were accepted
     */
    ScalingValidator(
            List<Named> entries,
            List<ScalingConfig> configs,
            DeclaredNames pools,
            DeclaredNames sites,
            PoolReferences users,
            ReferencedFiles files) {
        Map<String, ScalingConfig> byName = new HashMap<>();
        configs.forEach(config -> byName.put(config.name(), config));
        Map<String, String> taken = new HashMap<>();
        for (Named entry : entries) {
            ScalingConfig config = byName.get(entry.name());
            if (config != null) {
                check(entry, config, pools, sites, users, files);
                String before = taken.putIfAbsent(config.pool() + "@" + config.site(), config.name());
                if (before != null) {
                    entry.refuseName(
                            Kind.DUPLICATE,
                            "pool " + config.pool() + " is already scaled by " + before
                                    + " at this site. Use one scaling entry per pool and site.");
                }
            }
        }
    }

    private void check(
            Named entry,
            ScalingConfig config,
            DeclaredNames pools,
            DeclaredNames sites,
            PoolReferences users,
            ReferencedFiles files) {
        YamlValue pool = entry.value().peek("pool");
        if (pool != null) {
            pools.refer(pool);
        }
        YamlValue site = entry.value().peek("site");
        if (site != null) {
            sites.refer(site);
        }
        if (config.actuator().bringsEndpoints()) {
            filled.add(config.pool());
        }
        String layer4 = users.ofLayer4(config.pool());
        if (layer4 != null && (config.maySleep() || config.actuator().bringsEndpoints())) {
            entry.refuseName(
                    Kind.CONFLICT,
                    "pool " + config.pool() + " is used by " + layer4 + ", whose clients cannot wait for a replica."
                            + " Set min-replicas to 1 or more, and use an actuator that does not supply endpoints.");
        }
        YamlValue actuator = entry.value().peek("actuator");
        YamlValue cluster = actuator == null ? null : actuator.peek("kubernetes");
        YamlValue kubeconfig = cluster == null ? null : cluster.peek("kubeconfig");
        if (kubeconfig != null) {
            files.secret(kubeconfig, FileUse.KUBECONFIG);
        }
        for (String kind : new String[] {"exec", "local"}) {
            YamlValue its = actuator == null ? null : actuator.peek(kind);
            YamlValue command = its == null ? null : its.peek("command");
            if (command != null && !command.items().isEmpty()) {
                files.program(command.items().getFirst());
            }
        }
    }

    /** Whether a pool may have no endpoint, since replicas bring their own. */
    boolean isFilled(String pool) {
        return filled.contains(pool);
    }
}
