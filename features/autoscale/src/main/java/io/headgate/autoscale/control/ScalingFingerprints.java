package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.RecommenderSettings.Windows;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator;
import io.headgate.configuration.model.ScalingConfig.Behavior;
import io.headgate.configuration.model.ScalingConfig.Metrics;
import io.headgate.configuration.model.ScalingConfig.Policy;
import io.headgate.configuration.model.ScalingConfig.Replica;
import io.headgate.configuration.model.ScalingConfig.ScaleToZero;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Computes the hashes of a target's settings that are stored with its history and its decisions. Stateless.
 *
 * <p>The hashed text is a stored format. If it changed for an unchanged configuration, an upgrade would drop the
 * history of the load and resume a paused target. So its names never follow a renaming in the code, and a new setting
 * is added with {@code unlessDefault}.
 */
final class ScalingFingerprints {
    private ScalingFingerprints() {}

    /** Hashes the settings that determine how the load is measured. */
    static String ofMeasurement(ScalingConfig config, Windows windows) {
        Fields text = new Fields("Windows")
                .add("small", windows.small())
                .add("large", windows.large())
                .add("median", windows.median())
                .add("lateness", windows.lateness());
        return hash(text + " " + replica(config.replica()) + metrics(config.metrics()) + config.sizes());
    }

    /** Hashes the settings that determine what a unit of load is. A forecast does not depend on the windows. */
    static String ofLoadUnit(ScalingConfig config) {
        return hash(replica(config.replica()) + " " + metrics(config.metrics()) + " " + config.isResized());
    }

    /** Hashes all settings. */
    static String ofSettings(ScalingConfig config) {
        return hash(new Fields("ScalingConfig")
                .add("source", "")
                .add("name", config.name())
                .add("pool", config.pool())
                .add("site", config.site())
                .add("least", config.least())
                .add("most", config.most())
                .add("sizes", config.sizes())
                .add("reserve", config.reserve())
                .add("replica", replica(config.replica()))
                .add("metrics", metrics(config.metrics()))
                .add("behavior", behavior(config.behavior()))
                .add("sleep", sleep(config.sleep()))
                .add("actuator", actuator(config.actuator()))
                .unlessDefault("policy", config.policy().word(), Policy.TWO_WINDOWS.word())
                .toString());
    }

    private static String hash(String text) {
        return Integer.toHexString(text.hashCode());
    }

    private static Fields replica(Replica replica) {
        return new Fields("Replica")
                .add("requests", replica.requests())
                .add("cores", replica.cores())
                .add("bytes", replica.bytes());
    }

    private static @Nullable Fields metrics(@Nullable Metrics metrics) {
        if (metrics == null) {
            return null;
        }
        return new Fields("Metrics")
                .add("address", metrics.address())
                .add("cores", metrics.cores())
                .add("bytes", metrics.bytes())
                .add("label", metrics.label())
                .add("interval", metrics.interval())
                .add("authority", metrics.authority())
                .add("user", metrics.user())
                .add("passwordFile", metrics.passwordFile())
                .add("tokenFile", metrics.tokenFile())
                .unlessDefault("headers", metrics.headers(), Map.of());
    }

    private static Fields behavior(Behavior behavior) {
        Behavior defaults = Behavior.DEFAULT;
        return new Fields("Behavior")
                .add("smallWindow", behavior.smallWindow())
                .add("largeWindow", behavior.largeWindow())
                .add("median", behavior.median())
                .add("evaluate", behavior.evaluate())
                .add("coolDown", behavior.coolDown())
                .add("drain", behavior.drain())
                .add("ready", behavior.ready())
                .unlessDefault(
                        "low",
                        behavior.watermarks().low(),
                        defaults.watermarks().low())
                .unlessDefault(
                        "high",
                        behavior.watermarks().high(),
                        defaults.watermarks().high())
                .unlessDefault("lossBudget", behavior.lossBudget(), defaults.lossBudget())
                .unlessDefault("spendsBudget", behavior.spendsBudget(), defaults.spendsBudget())
                .unlessDefault("startUp", behavior.startUp(), defaults.startUp())
                .unlessDefault("resumeAfter", behavior.resumeAfter(), null);
    }

    private static Fields sleep(ScaleToZero sleep) {
        return new Fields("Sleep")
                .add("after", sleep.after())
                .add("maxWait", sleep.maxWait())
                .add("maxWaiting", sleep.maxWaiting())
                .add("probes", sleep.probes());
    }

    private static Fields actuator(Actuator actuator) {
        return switch (actuator) {
            case Actuator.Advise _ -> new Fields("Advise");
            case Actuator.Exec exec ->
                new Fields("Exec").add("command", exec.command()).add("timeout", exec.timeout());
            case Actuator.Local local ->
                new Fields("Local").add("command", local.command()).add("stopTimeout", local.stopTimeout());
            case Actuator.Kubernetes cluster -> kubernetes(cluster);
        };
    }

    private static Fields kubernetes(Actuator.Kubernetes cluster) {
        Actuator.ScalableKind resource = cluster.resource();
        return new Fields("Kubernetes")
                .add("namespace", cluster.namespace())
                .add("isStatefulSet", cluster.isStatefulSet())
                .add("workload", cluster.workload())
                .add("service", cluster.service())
                .add("port", cluster.port())
                .add("container", cluster.container())
                .add("kubeconfig", cluster.kubeconfig())
                .unlessDefault("context", cluster.context(), null)
                .unlessDefault(
                        "resource", resource == null ? null : resource.apiVersion() + "/" + resource.kind(), null);
    }

    /** Builds {@code Type[name=value, name=value]}. */
    private static final class Fields {
        private final StringJoiner text;

        Fields(String type) {
            text = new StringJoiner(", ", type + "[", "]");
        }

        Fields add(String name, @Nullable Object value) {
            text.add(name + "=" + value);
            return this;
        }

        Fields unlessDefault(String name, @Nullable Object value, @Nullable Object defaultValue) {
            return Objects.equals(value, defaultValue) ? this : add(name, value);
        }

        @Override
        public String toString() {
            return text.toString();
        }
    }
}
