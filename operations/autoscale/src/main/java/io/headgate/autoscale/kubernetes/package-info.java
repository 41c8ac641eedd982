/**
 * A small Kubernetes client for autoscaling: reads the usage and the endpoints of pods, and changes their number and
 * size.
 *
 * {@snippet lang=java :
 * try (KubernetesClient cluster = KubernetesClient.of(KubernetesAccess.ofPod())) {
 *     var scaler = new WorkloadScaler(cluster);
 *     Workload api = Workload.deployment("shop", "api");
 *     List<CompetingAutoscaler> others = scaler.steerers(api); // if there are any, do not scale the workload
 *     WorkloadScale scale = scaler.scale(api);
 *     UsageSource usage = new PodUsageSource(cluster, "shop", scale.selector(), InstantSource.system());
 *     switch (scaler.scale(api, Set.of(scale.wanted()), 5)) {
 *         case WorkloadScale.Outcome.Ordered(WorkloadScale now) -> {} // in progress until now.present() is 5
 *         case WorkloadScale.Outcome.Changed(WorkloadScale now) -> {} // another party has set now.wanted()
 *     }
 * }
 * }
 *
 * <ul>
 *   <li>{@code WorkloadScaler} reads and sets replica counts, and finds competing autoscalers.
 *   <li>{@code PodResizer} resizes running pods in place.
 *   <li>{@code PodUsageSource} reads the pods' usage and their out-of-memory kills.
 *   <li>{@code EndpointWatch} follows the endpoints of a Service.
 *   <li>{@code Kubeconfig} and {@code KubernetesAccess} describe how to connect to a cluster.
 * </ul>
 *
 * <p>A request that fails with a {@code RemoteApiException} whose outcome is {@code UNKNOWN} may have taken effect.
 * Retry it: all operations are idempotent.
 *
 * <h2>Design notes</h2>
 *
 * <p>Headgate uses about ten paths of the Kubernetes API and a few fields of their objects, which it reads from the
 * JSON tree. The fabric8 client has classes for every object type: 27 MB in 56 jars, compared with 34 for all of
 * Headgate. A need for credential plugins, or for objects with interdependent fields, would justify using it.
 */
@NullMarked
package io.headgate.autoscale.kubernetes;

import org.jspecify.annotations.NullMarked;
