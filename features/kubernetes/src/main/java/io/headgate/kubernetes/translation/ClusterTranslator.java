package io.headgate.kubernetes.translation;

import io.headgate.kubernetes.cluster.ClusterView;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates one API of a cluster, such as Ingress. Sans-I/O and deterministic; confined to one thread. */
public interface ClusterTranslator {
    /**
     * Returns the translation of the current objects. It throws for no content of an object, and an invalid object
     * changes nothing for the others. The cost of an object that has not changed is a few look-ups.
     *
     * @param declared the operator's own objects, which annotations may name
     */
    ClusterTranslation translate(ClusterView cluster, Declared declared);

    /**
     * The parts of the operator's configuration that annotations depend on.
     *
     * @param tracing null if the operator has not enabled it
     */
    record Declared(
            Set<String> limits,
            Set<String> issuers,
            @Nullable OperatorTracing tracing) {
        public static final Declared NONE = new Declared(Set.of(), Set.of(), /* tracing= */ null);
    }

    /**
     * The operator's policy for tracing.
     *
     * @param isOptIn whether only the routes that ask for it are traced
     * @param restarts whether the trace context of every client is ignored
     */
    record OperatorTracing(boolean isOptIn, boolean restarts) {}
}
