/**
 * Recommends the size of a service, as a replica count or a size per replica, from its resource usage. Sans-I/O: time
 * is an argument, and the caller applies the recommendations.
 *
 * <pre>{@code
 * var target = new ScalingTarget("api@east", Shape.REPLICAS, Map.of(ScalingResource.CPU, 2.0), new Steps(1), 2, 20);
 * var recommender = new Recommender(target, RecommenderSettings.DEFAULT, 4);
 *
 * recommender.step(new RecommenderInput.Usage("api-1", ScalingResource.CPU, 1.7, now), now); // for each sample
 * recommender.step(new RecommenderInput.Tick(), now).ifPresent(recommendation -> {           // every few seconds
 *     if (recommendation.isChange()) {
 *         // resize the target, and then report new RecommenderInput.Resized(recommendation.size())
 *     }
 * });
 * }</pre>
 *
 * <h2>The algorithm</h2>
 *
 * <ol>
 *   <li>{@code ResourceDemand} reduces the replicas' usage to one value per minute, smoothed by a median.
 *   <li>{@code DemandHistory} finds the peak of the small and of the large window, and {@code Watermarks} converts each
 *       peak to a size.
 *   <li>{@code WindowMergeRule} selects one of the two sizes; {@code TwoWindowMerger} determines whether the small
 *       window's size is rising.
 *   <li>{@code Recommender} applies the bounds, the failover reserve, the pace limits and manual overrides. Rejected
 *       requests and out-of-memory kills take effect without waiting for the next evaluation.
 * </ol>
 *
 * <h2>The caller's duties</h2>
 *
 * <ul>
 *   <li>Report usage in absolute units, never as a fraction of capacity.
 *   <li>Send {@code RecommenderInput.Resized} when the target has reached a size, not when the size was requested.
 *   <li>Store {@code Recommender.state()} periodically. Without it, the large window takes a day to fill after a
 *       restart.
 * </ul>
 */
@NullMarked
package io.headgate.autoscale.recommend;

import org.jspecify.annotations.NullMarked;
