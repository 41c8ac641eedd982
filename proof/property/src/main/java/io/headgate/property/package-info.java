/**
 * Property-based testing. A test states what holds for all values; this package searches for a counterexample, shrinks
 * it, and prints it as Java. It is independent of the code under test and depends only on JUnit.
 *
 * <pre>{@code
 * @HegelTest
 * void sharesAddUpToTheBill(TestCase tc) {
 *     int cents = tc.draw(integers(0, 1_000_000), "cents");
 *     int people = tc.draw(integers(1, 20), "people");
 *     assertThat(sum(split(cents, people))).isEqualTo(cents);
 * }
 * }</pre>
 *
 * <p>Start with {@code HegelTest} on a JUnit test, or {@code Hegel} elsewhere. {@code Generators} provides values, and
 * {@code StateMachine} tests stateful code.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li>The same seed and settings run the same test cases on every machine.
 *   <li>A failing case is replayed before it is reported. If it does not fail again, it is reported as a
 *       {@code FlakyFailure}.
 *   <li>Every drawn value is within its generator's bounds, also after shrinking.
 *   <li>The body's exception is rethrown unchanged, with the drawn values attached as a suppressed exception.
 * </ul>
 *
 * <h2>Rules for the body of a property</h2>
 *
 * <ol>
 *   <li>Depend only on the values from {@code TestCase.draw}: no clock, other randomness, racing threads, hash set
 *       order, or state left by an earlier test case. The body runs hundreds of times on one instance of the test
 *       class.
 *   <li>Fail by throwing. Exceptions thrown by the same line count as one defect.
 *   <li>Generate valid values rather than filtering with {@code TestCase.assume}, because a rejected test case tests
 *       nothing.
 *   <li>Do not catch the {@link java.lang.Error} with which a draw or an assumption aborts the body, and draw only on
 *       the body's own thread.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <p>A test case is the sequence of typed choices behind its draws, and a generator is a function of such choices. One
 * engine can therefore generate, mutate, optimize, replay, store and shrink sequences without knowing any value type,
 * as in Hypothesis and Hegel (D. MacIver). {@code Shrinker} explains shrinking, and {@code ChoiceCodec} the format of
 * stored test cases.
 *
 * <p>The published Hegel library binds a native engine. This package has its own engine because the simulator must own
 * the choice sequence, so that the failing run of a whole cluster shrinks like any other value.
 */
@NullMarked
package io.headgate.property;

import org.jspecify.annotations.NullMarked;
