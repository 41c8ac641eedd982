/**
 * Tests a service from the outside, as its clients see it: synthetic checks, and a canary that measures the effect of a
 * failover.
 *
 * <h2>Synthetic checks</h2>
 *
 * <p>A {@code Journey} is a sequence of HTTP steps that imitates a user. A step can use values from earlier responses.
 * The result shows for each step what was sent, received and expected.
 *
 * {@snippet lang=java :
 * var order = new Journey("order", Set.of("password"), List.of(
 *         HttpStep.of("log in", "POST", "https://shop.example.com/login")
 *                 .with("Content-Type", "application/json")
 *                 .sending("{\"user\": \"drill\", \"password\": \"${password}\"}")
 *                 .taking("token", new ValueExtractor.Json("/token")),
 *         HttpStep.of("buy", "POST", "https://shop.example.com/orders")
 *                 .with("Authorization", "Bearer ${token}")
 *                 .expecting(new ResponseExpectation.Status(201, 201))
 *                 .taking("order", new ValueExtractor.Json("/id")),
 *         HttpStep.of("see it", "GET", "https://shop.example.com/orders/${order}")
 *                 .expecting(new ResponseExpectation.Json("/state", "paid"))));
 * JourneyResult result = order.run(VantagePoint.ofMachine(), Map.of("password", secret));
 * if (!result.passed()) {
 *     result.steps().forEach(step -> report(step.name(), step.sent(), step.came(), step.problems()));
 * }
 * }
 *
 * <p>A {@code VantagePoint} determines how a client resolves names and which CAs it trusts. With
 * {@code NameResolution.At}, requests for production's names go to the address of a rehearsal.
 *
 * <h2>The canary</h2>
 *
 * <p>A {@code Canary} writes and reads through the proxy once a second, with two kinds of client: one that queries DNS
 * for every probe, and others that cache an address for its TTL. All results go to a file, which {@code CanaryLog} can
 * read while it is being written. {@code FailoverMeasurement} computes the RTO and the lost writes from it, without
 * I/O.
 *
 * {@snippet lang=java :
 * try (Canary canary = Canary.start(CanarySpec.of("shop", "https://shop.example.com/canary"), vantage, file)) {
 *     failOver();              // and wait until the new site has served for a few seconds
 *     canary.audit();          // checks which acknowledged writes still exist
 * }
 * var facts = FailoverFacts.of("east", "west")
 *         .at("east", "192.0.2.1").at("west", "198.51.100.1")
 *         .ending(FailoverPhase.FENCE, fencedAt).ending(FailoverPhase.PROMOTE, promotedAt);
 * FailoverMeasurement measured = FailoverMeasurement.of(CanaryLog.read(file), facts);
 * measured.rtoMillis();        // null if the service did not recover
 * measured.lost().ids();       // acknowledged writes that are missing
 * }
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A value from a response is always treated as data: it is percent-encoded in a URL and escaped in JSON, and a
 *       line break in it fails a step that uses it in a header. It never selects the host of a request.
 *   <li>The canary uses its own monotonic clock. Its log records the wall time once, to align other components'
 *       timestamps.
 *   <li>Reading a response is limited in time and size.
 *   <li>The log is append-only JSON lines. A reader skips what it does not know, and an incomplete last line.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <p>The JDK's HTTP clients choose the address themselves, from a cache that ignores TTLs, but a client that honours
 * the TTL is what the canary has to measure. Each request therefore uses its own connection to a chosen address. The
 * {@code http} module parses the response, and the {@code proxy} module resolves names.
 */
@NullMarked
package io.headgate.probe;

import org.jspecify.annotations.NullMarked;
