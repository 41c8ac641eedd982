/**
 * What the clients of a service meet, seen from outside: whether a journey through it works, and what a failover cost
 * them.
 *
 * <h2>Journeys</h2>
 *
 * <p>A {@link io.headgate.probe.Journey} is what a user does, as HTTP steps: what one answer says is used by the next
 * request. Its result says for each step what was sent, what came and what was expected.
 *
 * {@snippet lang=java :
 * var order = new Journey("order", Set.of("password"), List.of(
 *         HttpStep.of("log in", "POST", "https://shop.example.com/login")
 *                 .with("Content-Type", "application/json")
 *                 .sending("{\"user\": \"drill\", \"password\": \"${password}\"}")
 *                 .taking("token", new Taking.Json("/token")),
 *         HttpStep.of("buy", "POST", "https://shop.example.com/orders")
 *                 .with("Authorization", "Bearer ${token}")
 *                 .expecting(new Expectation.Status(201, 201))
 *                 .taking("order", new Taking.Json("/id")),
 *         HttpStep.of("see it", "GET", "https://shop.example.com/orders/${order}")
 *                 .expecting(new Expectation.Json("/state", "paid"))));
 * JourneyResult result = order.run(Vantage.ofMachine(), Map.of("password", secret));
 * if (!result.passed()) {
 *     result.steps().forEach(step -> report(step.name(), step.sent(), step.came(), step.problems()));
 * }
 * }
 *
 * <p>A {@link io.headgate.probe.VantagePoint} is where a client stands: whom it asks for names, and whom it trusts.
 * With {@link io.headgate.probe.NameResolution.At} production's names are asked for at an address of a rehearsal.
 *
 * <h2>The canary</h2>
 *
 * <p>A {@link io.headgate.probe.Canary} writes and reads through the front door once a second, as clients of two
 * kinds: one that asks DNS each time, and ones that keep an address for its time to live. All that they meet goes to a
 * file, which {@link io.headgate.probe.CanaryLog} reads, also while it is written. {@link
 * io.headgate.probe.FailoverMeasurement} says what that means, and does nothing but compute.
 *
 * {@snippet lang=java :
 * try (Canary canary = Canary.start(Probing.of("shop", "https://shop.example.com/canary"), vantage, file)) {
 *     failOver();              // and let it run until the new site has served for a few seconds
 *     canary.audit();          // which of the writes that were acknowledged are still there?
 * }
 * var move = FailoverFacts.of("east", "west")
 *         .at("east", "192.0.2.1").at("west", "198.51.100.1")
 *         .ending(Phase.FENCE, fencedAt).ending(Phase.PROMOTE, promotedAt);
 * Measurement measured = Measurement.of(CanaryLog.read(file), move);
 * measured.rtoMillis();        // null if the service did not come back
 * measured.lost().ids();       // writes that were acknowledged and are gone
 * }
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li>What an answer says stays text: in a URL it is percent-encoded, in JSON it is escaped, and in a field a line
 *       end in it fails the step. It never says who is asked.
 *   <li>The canary goes by its own monotonic clock. Wall time is in its log once, and serves to find the marks of
 *       others in it.
 *   <li>An answer is read within a time and a size that are limited.
 *   <li>The log is lines of JSON that only grow. A reader skips what it does not know, and a last line without an end.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <p>The JDK's clients of HTTP choose the address themselves, from a cache without times to live, and a client that
 * keeps an address for its time is what is to be measured. So there is one exchange on one connection here, whose head
 * and chunks {@code traffic/http} reads; names are looked up by {@code traffic/proxy}.
 */
@NullMarked
package io.headgate.probe;

import org.jspecify.annotations.NullMarked;
