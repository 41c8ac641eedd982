/**
 * Translates HAProxy configurations; docs/guides/migrate-from-haproxy.md is the user's description.
 *
 * <p>{@link HaproxyParser} reads the sections. {@link FrontendTranslator} turns each {@code bind} into a listener with
 * its routes, {@link BackendPools} turns the backends that they reach into pools, and {@link HaproxyVerdicts} accounts
 * for the directives that neither needs.
 *
 * <h2>Design notes</h2>
 *
 * <p>HAProxy runs a request through a program: a list of rules, each with a condition, that edit the request, end it,
 * or jump to a backend with further rules. Headgate chooses one route, with one action and one rewrite. {@link
 * RoutePlanner} bridges the two by symbolic execution. It runs the program on an unknown request, forks at each
 * condition that it cannot decide, and emits a route for each path through the program. The branch in which a condition
 * holds is emitted first, so under {@code route-order: file} the other branch needs no negation. Translating rules one
 * by one was rejected: it cannot express a header that is set under one condition and a backend chosen under another.
 *
 * <p>An edit of a header keeps its condition instead, and becomes an entry of {@code headers.rules}. The run forks at
 * that condition only if a later rule reads the header.
 *
 * <p>All routes belong to the host {@code *}, and test the {@code Host} header as HAProxy does. Headgate's own hosts
 * ignore the port and take precedence over paths, and either would change which backend gets a request.
 *
 * <p>A condition that Headgate cannot evaluate is {@linkplain AclCondition.Undecidable kept as such}. The rule applies
 * to the requests that meet its condition in any case. For those that may meet it, {@link RuleEffect} has a fallback,
 * which denies them if the rule could restrict access.
 */
@NullMarked
package io.headgate.importer.haproxy;

import org.jspecify.annotations.NullMarked;
