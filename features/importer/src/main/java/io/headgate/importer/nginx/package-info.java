/**
 * Translates nginx configurations. {@link io.headgate.importer.nginx.NginxImporter} is the entry point.
 *
 * <p>nginx decides what to do with a request in steps: it selects a server, runs its rewrite script, searches for a
 * location, runs that script too, checks access, and generates the response. Headgate selects one route. The importer
 * therefore follows nginx's steps with a {@code SymbolicRequest}, whose path and variables are templates. Wherever a
 * step depends on the request, {@link io.headgate.importer.match.BranchExplorer} follows both outcomes, and each
 * way through the steps becomes a route.
 *
 * <p>A step that only selects a value does not branch. {@code Lookups} gives it a placeholder, which becomes a map.
 *
 * <p>Two things take more than one route: a {@code FileCheck}, and a step that tests a path which a rewrite has built
 * from captures. There the request is redirected internally, and {@code Continuations} translates the remaining steps.
 *
 * <table>
 *   <caption>The steps and their classes</caption>
 *   <tr><td>listen, server_name<td>{@code NginxListeners}, {@code NginxHosts}
 *   <tr><td>location<td>{@code ServerTranslator}, {@code LocationTranslator}
 *   <tr><td>rewrite, return, if<td>{@code RewriteScript}, {@code IfConditions}, {@code DeferredIfs}
 *   <tr><td>variables, map, geo<td>{@code NginxVariables}, {@code MapBlock}, {@code ValueSelection}
 *   <tr><td>allow, deny, authentication<td>{@code NginxAccess}, {@code RealIp}, {@code NginxAuthentication}
 *   <tr><td>the response<td>{@code ProxyPass}, {@code CgiPass}, {@code StaticContent}, {@code ResponseFilters}
 *   <tr><td>the response cache<td>{@code RouteCache}
 * </table>
 *
 * <p>To translate one more directive, read it in the class of its step, and list it as handled in {@code
 * DirectiveCatalog}. A directive that the catalog does not know may restrict access, so its block denies every request.
 * The exceptions are those that {@code InertDirectives} finds to have no effect.
 */
@NullMarked
package io.headgate.importer.nginx;

import org.jspecify.annotations.NullMarked;
