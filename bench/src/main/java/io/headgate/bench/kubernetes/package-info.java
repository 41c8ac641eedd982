/**
 * Compares Gateway API controllers on one real API server: how soon a new route is served, memory after many changes,
 * and CPU per request.
 *
 * <p>{@code KubernetesBenchmark} runs itself again in a {@code PrivateNetwork} and starts a {@code ControlPlane} there.
 * Each {@code ControllerSubject} becomes a {@code RunningGateway} with its own namespace and routes, on which {@code
 * RoutePropagation} and {@code RouteChurn} are measured.
 */
@NullMarked
package io.headgate.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
