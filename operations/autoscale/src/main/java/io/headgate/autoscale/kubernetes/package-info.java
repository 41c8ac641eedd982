/**
 * Services that run in Kubernetes: what their pods use, how many there are and how large, and where they answer.
 *
 * {@snippet lang=java :
 * try (Kubernetes cluster = Kubernetes.of(KubernetesAccess.ofPod())) {
 *     var workloads = new Workloads(cluster);
 *     Workload api = Workload.deployment("shop", "api");
 *     List<Steerer> others = workloads.steerers(api); // with any of them, leave it alone
 *     Scale scale = workloads.scale(api);
 *     UsageSource usage = new PodUsageSource(cluster, "shop", scale.selector(), InstantSource.system());
 *     switch (workloads.scale(api, Set.of(scale.wanted()), 5)) {
 *         case Scale.Outcome.Ordered(Scale now) -> {} // until now.present() is 5, pods come and go
 *         case Scale.Outcome.Changed(Scale now) -> {} // somebody else wants now.wanted()
 *     }
 * }
 * }
 *
 * <ul>
 *   <li>{@link io.headgate.autoscale.kubernetes.WorkloadScaler}: how many replicas there are, and who else decides
 *       that.
 *   <li>{@link io.headgate.autoscale.kubernetes.PodResizer}: how large each one is, while it runs.
 *   <li>{@link io.headgate.autoscale.kubernetes.PodUsageSource}: what they use, and who ran out of memory.
 *   <li>{@link io.headgate.autoscale.kubernetes.EndpointWatch}: where a service's pods answer, as it changes.
 *   <li>{@link io.headgate.autoscale.kubernetes.Kubeconfig}, {@link io.headgate.autoscale.kubernetes.KubernetesAccess}:
 *       how a cluster is reached.
 * </ul>
 *
 * <h2>What the caller has to keep to</h2>
 *
 * <p>A {@link io.headgate.autoscale.metrics.RemoteApiException} with the outcome {@code UNKNOWN} may have been carried
 * out. Give the same order again: all of them may be given twice.
 *
 * <h2>Why it is so</h2>
 *
 * <p>Of Kubernetes' API some ten addresses are used, and of their objects a few fields, which are read from the tree of
 * their JSON. fabric8's client has classes for every object that there is: 27 MB in 56 jars, where all of Headgate has
 * 34. What would change our mind: a need for plugins that log in, or for objects whose fields depend on one another.
 */
@NullMarked
package io.headgate.autoscale.kubernetes;

import org.jspecify.annotations.NullMarked;
