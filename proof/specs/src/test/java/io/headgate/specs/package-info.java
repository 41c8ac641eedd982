/**
 * Runs TLC, the model checker of TLA+, on every model of this folder and says what it found.
 *
 * <p>A specification is {@code spec/<Name>.tla}. A {@link Model} of it is a configuration {@code
 * models/<Name>/<model>.cfg}: so many acceptors, so many ballots, these properties. What TLC has to say about it is
 * kept beside it and compared:
 *
 * <ul>
 *   <li>a model with a file {@code <model>.trace} has to be refuted, and with exactly this counterexample;
 *   <li>any other has to hold, and to have exactly as many distinct states as {@code states.txt} says: a model that
 *       became smaller by mistake would hold, too;
 *   <li>{@code broken-<guard>} and {@code unrefuted-<guard>} remove one condition of the specification. Every condition
 *       that a specification names has one of the two; the comment at the top of an unrefuted one explains why nothing
 *       refutes it.
 * </ul>
 *
 * {@code ./verify} checks the model {@code small} of each specification. {@code ./verify --all} and the command {@code
 * proof/specs/check} check every model. {@code -Dspecs.update=true} and {@code check --update} rewrite the results.
 */
@NullMarked
package io.headgate.specs;

import org.jspecify.annotations.NullMarked;
