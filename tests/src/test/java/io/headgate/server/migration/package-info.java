/**
 * Differential tests of {@code headgate import}: the original server and the imported configuration receive the same
 * requests in front of the same backends, and must behave alike. {@code tests/compare-import} runs them on any
 * directory.
 *
 * <h2>A case</h2>
 *
 * <p>A case is a directory with {@code nginx.conf}, {@code haproxy.cfg} or {@code Caddyfile}, and the files that it
 * includes. It is copied to {@code /etc/nginx}, {@code /etc/haproxy} or {@code /etc/caddy}. These entries are optional:
 *
 * <ul>
 *   <li>{@code root/}: copied to {@code /}, for files that the configuration names by absolute path.
 *   <li>{@code ENV}: environment variables, one {@code NAME=value} per line.
 *   <li>{@code PATHS}: further request targets, one per line.
 *   <li>{@code SEQUENCE}: requests that are sent in order to the first listener, in place of generated ones. A case
 *       with a cache needs it. A line is {@code GET example.com/a | Cookie: b=1}; {@code probe-status} and {@code
 *       probe-add-NAME} shape the backend's response, whose body names the request.
 *   <li>{@code CREDENTIALS}: one {@code name:password} per line. Every request is also sent with each of them.
 *   <li>{@code UNHEALTHY}: addresses whose HTTP health checks fail, one {@code host:port} per line.
 *   <li>{@code DOWN}: addresses that refuse connections, in the same form.
 *   <li>{@code headgate.yaml}: used instead of the importer's output.
 * </ul>
 *
 * <h2>A run</h2>
 *
 * <p>Configurations name fixed ports, other people's hosts and absolute paths. {@link ImportComparison} therefore
 * starts {@link SandboxedComparison} in its own process, mount and network namespaces, with a disposable overlay as the
 * root file system and only a loopback interface, on which every address is local. That requires root.
 *
 * <p>{@link SiteFixtures} creates the certificates and document roots, and {@link BackendNetwork} puts an {@link
 * EchoBackend} at every endpoint. {@link ProbeGenerator} derives requests from both the source text and the imported
 * configuration, so a route that the importer lost is still requested. Both servers receive them in turn, and whatever
 * differs and is not in {@link DeliberateDifferences} is reported.
 *
 * <p>Headgate runs with the issuer {@code local} in place of every other. If the source verifies client certificates,
 * each request over TLS is sent with every {@link ProbeCertificate}.
 *
 * <p>Clients use HTTP/1.1. Timeouts, UDP and the distribution of requests within a pool are not compared.
 */
@NullMarked
package io.headgate.server.migration;

import org.jspecify.annotations.NullMarked;
