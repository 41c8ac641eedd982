/**
 * Replays recorded load against autoscaling policies and compares their cost and the load that they failed to serve.
 *
 * <ul>
 *   <li>{@code Backtest} is the entry point. It produces a {@code BacktestReport}, which {@code BacktestPage} renders
 *       as HTML. {@code TraceRecommendation} instead gives a single recommendation for the end of a trace.
 *   <li>The package {@code trace} reads the files.
 *   <li>{@code PolicyKind} lists the policies: Headgate's recommender, Kubernetes' HPA and VPA, Google's Autopilot and
 *       a static size. Each is a {@code SimulatedPolicy}, which {@code PolicyComparison} runs with many settings at
 *       once.
 * </ul>
 *
 * <p>Traces are streamed, so memory use grows with the number of services and not with the length of the traces.
 */
@NullMarked
package io.headgate.autoscale.backtest;

import org.jspecify.annotations.NullMarked;
