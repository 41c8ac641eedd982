/**
 * How large services should be: replica counts, or the size of each replica, from what they have used.
 *
 * <pre>{@code
 * var target = new Target("api@east", Shape.REPLICAS, Map.of(Resource.CPU, 2.0), new Steps(1), 2, 20);
 * var recommender = new Recommender(target, Settings.DEFAULT, 4);
 *
 * recommender.step(new Input.Usage("api-1", Resource.CPU, 1.7, now), now);     // as they are measured
 * recommender.step(new Input.Tick(), now).ifPresent(recommendation -> {        // every few seconds
 *     if (recommendation.isChange()) {
 *         // have it done, and tell the recommender when it is: new Input.Resized(recommendation.size())
 *     }
 * });
 * }</pre>
 *
 * <h2>How a size comes about</h2>
 *
 * <ol>
 *   <li>{@code Demand} makes one number of each minute: what the replicas used, smoothed by a median.
 *   <li>{@code Demands} asks for the greatest within the small window and within the large one, and {@link
 *       io.headgate.autoscale.recommend.Watermarks} say which size that wants.
 *   <li>{@link io.headgate.autoscale.recommend.WindowMergeRule} says whose wish is taken, {@code TwoWindowMerger}
 *       whether the small one's rises.
 *   <li>{@link io.headgate.autoscale.recommend.Recommender} keeps to the bounds, the reserve, the pace, and to what
 *       people have ordered. Refusals and kills do not wait for the next look at the windows.
 * </ol>
 *
 * <h2>What the caller has to keep to</h2>
 *
 * <ul>
 *   <li>Usage is absolute, never a part of what there is.
 *   <li>{@link io.headgate.autoscale.recommend.RecommenderInput.Resized} is said when the target has a size, not when
 *       it was ordered.
 *   <li>{@link io.headgate.autoscale.recommend.Recommender#state} is stored now and then: without it a day passes until
 *       the large window is full again.
 * </ul>
 */
@NullMarked
package io.headgate.autoscale.backtest;

import org.jspecify.annotations.NullMarked;
