/**
 * Decides whether a specification requires coordination, or whether every process can respond from its local knowledge
 * alone.
 *
 * <p>{@code CoordinationSearch} looks for the smallest history that proves that a {@code Specification} needs
 * coordination. Most specifications combine one of the {@code StandardObjects} with a {@code ConsistencyModel}. The
 * package uses no network, thread or clock.
 *
 * {@snippet :
 * var register = StandardObjects.register(2);
 * var bounds = new SearchBounds(4, 3);
 * // Needed: two processes write, each reads the other's value, and no single order explains both reads.
 * var sequential = CoordinationSearch.of(ConsistencyModel.SEQUENTIAL.of(register), bounds);
 * // Free: a response depends only on what its process knew.
 * var causal = CoordinationSearch.of(ConsistencyModel.CAUSAL.of(register), bounds);
 * }
 *
 * <h2>Interpreting a verdict</h2>
 *
 * <p>{@code Needed} is a proof: its witness is a history in which every response was correct for what its process knew,
 * but which has no outcome consistent with the earlier ones. {@code Free} is a proof too, and gives its reason.
 * {@code NotFound} holds only up to the search bounds. Coordination-free does not mean cheap, or that the processes
 * ever agree.
 *
 * <h2>Adding a specification</h2>
 *
 * <ul>
 *   <li>An object with sequential semantics is a {@code SequentialObject} in {@code StandardObjects}.
 *   <li>A data type whose replicas are merged is a {@code Crdt}.
 *   <li>A predicate that must always hold is an {@code InvariantSpecification}.
 *   <li>A concrete design, with guards and effects, is a {@code ReplicatedObject}, which {@code ReplicaSearch} checks.
 *       Its verdict concerns that design, not every implementation. Objects in claims files take this form.
 *   <li>Anything else belongs in {@code StandardSpecifications}.
 * </ul>
 *
 * <p>{@code NamedSpecification} gives a specification a name for use in files. Coordination that a system already has
 * is a {@code CoordinationMechanism}.
 */
@NullMarked
package io.headgate.coordination;

import org.jspecify.annotations.NullMarked;
