/**
 * The {@code forecast} scaling policy. It learns from a service's own history which sizing rule serves its load most
 * cheaply within a loss budget. Sans-I/O: time is an argument, and loads are in units of size.
 *
 * <pre>{@code
 * var forecast = new LoadForecast(new ForecastModel(RuleSet.SPENDING, 3, Math::ceil));
 * var policy = new ForecastPolicy(0.001);
 *
 * forecast.add(minute, load); // once a minute
 * if (forecast.isReady(minute)) {
 *     ForecastProposal proposal = policy.propose(forecast, minute, latestLoad, currentSize);
 * }
 * }</pre>
 *
 * <h2>Why several rules</h2>
 *
 * <p>No single rule suits all services. A smooth load needs a few percent above its recent peak. A nightly job needs
 * capacity before it starts. Random bursts are over before new capacity serves, so they need a constant multiple of the
 * mean. A policy with one rule and one headroom has to size every service for the worst of these.
 *
 * <p>The approach follows the ensemble recommender in K. Rzadca et al., "Autopilot: workload autoscaling at Google"
 * (2020), section 3.3: simulate many simple models, and use the one that would have done best. Here the models include
 * the time of day and the start-up time, and are judged by a loss budget instead of tuned weights.
 *
 * <h2>The parts</h2>
 *
 * <ol>
 *   <li>{@code LoadHistory} keeps the peak and the mean of each quarter of an hour for a week. {@code LevelDrop}
 *       rescales it after a lasting drop.
 *   <li>{@code LoadOutlook} derives one load per {@code LoadEstimator} from it, and the floor for scaling down.
 *   <li>A {@code SizingRule} is an estimator with a headroom and a {@code ResizeStyle}, and computes the next size from
 *       the outlook. A {@code RuleSet} lists the rules, and the prices of their loss and their reversals.
 *   <li>The {@code RuleEnsemble} has a {@code RuleReplay} for each rule, which runs it on the real load.
 *   <li>{@code ForecastPolicy} follows the rule that the ensemble finds best for its budget.
 * </ol>
 *
 * <h2>Why the budget is a price</h2>
 *
 * <p>A budget can only be spent if some rule loses that much, so the spending rules include headrooms below 100%.
 * Feeding the observed loss back into the choice was rejected: the replays round and start capacity as the target does,
 * so their loss is close to the observed one, and feedback saved nothing. So was extrapolating the loss of large
 * headrooms from smaller ones. Reconsider feedback if real start-up times turn out to differ much from the configured.
 *
 * <p>The constants were chosen on the traces that docs/benchmarks.md lists.
 */
@NullMarked
package io.headgate.autoscale.forecast;

import org.jspecify.annotations.NullMarked;
