/**
 * What services use: samples for {@link io.headgate.autoscale.recommend.Recommender}, from whoever measures them.
 *
 * {@snippet lang=java :
 * try (JsonApiClient prometheus = JsonApiClient.of("https://prometheus:9090", new Login.Nobody(),
 * RemoteApiTls.ofMachine())) {
 *     var cores = new PrometheusExpression("sum by (pod) (rate(cpu_seconds_total[2m]))", "pod", INTERVAL);
 *     var source = new PrometheusSource(prometheus, cores, Resource.CPU, InstantSource.system());
 *     Reading reading = source.read(now.minus(lateness), now); // every minute
 *     reading.samples().forEach(sample -> recommender.step(sample, now.toEpochMilli()));
 * }
 * }
 *
 * <h2>Sources</h2>
 *
 * <ul>
 *   <li>{@link io.headgate.autoscale.metrics.PrometheusSource}: an expression of the user's, with a sample for each
 *       minute.
 *   <li>{@link io.headgate.autoscale.metrics.LocalUsageSource}: processes and control groups on this machine.
 *   <li>{@code PodUsageSource} of {@code operations/autoscale}: a cluster's metrics API.
 * </ul>
 *
 * <p>{@link io.headgate.autoscale.metrics.PrometheusTraceExporter} writes a long time as a trace for {@link
 * io.headgate.autoscale.backtest.Backtest}.
 *
 * <h2>What a source promises</h2>
 *
 * <p>Load that is not there makes a service smaller than it may be, so a source leaves out what it does not know for
 * sure, and says so: a value that a server repeats because nothing newer came, an answer with warnings or without its
 * end, two series where one was expected. Whoever reads it lowers nothing while there are such problems.
 *
 * <h2>Why it is so</h2>
 *
 * <p>HTTP is spoken by the JDK's own client. Netty's event loops serve requests, and no control loop is to wait on
 * them; {@code HttpURLConnection} has no PATCH, which Kubernetes wants. Its class is loaded with the first {@link
 * io.headgate.autoscale.metrics.JsonApiClient}, so a node that scales nothing does without.
 */
@NullMarked
package io.headgate.autoscale.metrics;

import org.jspecify.annotations.NullMarked;
