/**
 * Does a specification need coordination, or can every process just answer?
 *
 * <p>{@link io.headgate.coordination.CoordinationSearch} looks for the smallest history that says yes. {@link
 * io.headgate.coordination.Specification} is what it looks at; {@link io.headgate.coordination.StandardObjects} and
 * {@link io.headgate.coordination.ConsistencyModel} make most of them. Knows no network, no thread and no clock.
 *
 * {@snippet :
 * var register = Objects.register(2);
 * Verdict<Call, ?> verdict = Search.of(Consistency.SEQUENTIAL.of(register), new Bounds(4, 3));
 * // Needed: two processes write, each reads the other's value, and no order explains both
 * verdict = Search.of(Consistency.CAUSAL.of(register), new Bounds(4, 3));
 * // Free: an answer depends on nothing but what its process knew
 * }
 *
 * <h2>What the answer means</h2>
 *
 * <p>"Needed" is a proof: the witness is a history in which every process was right by what it knew, and which has no
 * outcome that keeps to what was said. "Free" is one, too, and says why. "Not found" holds up to the bounds only. Free
 * of coordination does not mean cheap, or that processes ever agree.
 *
 * <h2>Where something new goes</h2>
 *
 * <p>An object that people use one after the other is a {@link io.headgate.coordination.SequentialObject} in {@link
 * io.headgate.coordination.StandardObjects}; a data type whose copies are merged is a {@link
 * io.headgate.coordination.Crdt}; something that has to be true at any time an {@link
 * io.headgate.coordination.InvariantSpecification}; the rest are {@link
 * io.headgate.coordination.StandardSpecifications}. {@link io.headgate.coordination.NamedSpecification} gives it a name
 * for files. Coordination that is there already is a {@link io.headgate.coordination.CoordinationMechanism}.
 */
@NullMarked
package io.headgate.coordination;

import org.jspecify.annotations.NullMarked;
