/**
 * The egress stub: a process inside a sandbox that answers and records all traffic that would have left it.
 *
 * <p>{@code EgressStub} is the main class. {@code EgressConnection} serves TCP (TLS, HTTP/1, HTTP/2 and SMTP),
 * {@code EgressDatagrams} receives UDP, and {@code SandboxDnsServer} answers DNS. The sandbox's owner fetches the
 * resulting {@code EgressLog} with an {@code EgressControlClient}. A call is recorded before its client gets the
 * response.
 *
 * <h2>How the stub knows the destination</h2>
 *
 * <p>The sandbox's only interface is loopback, and the kernel treats every address as local.
 * {@code SandboxNetworkRules} has nftables redirect traffic for addresses that are not the sandbox's own to the stub. A
 * client's socket then has the address that it called as its local address, so the stub needs no lookup. Each unknown
 * host name gets its own address ({@code SandboxNameTable}), which identifies the name.
 *
 * <h2>Design notes</h2>
 *
 * <p>The stub is a separate process, and not a thread of the owner that enters the sandbox, because a multithreaded
 * process may not enter the namespaces of an unprivileged user. Root and other users thus share one mechanism.
 */
@NullMarked
package io.headgate.sandbox.egress;

import org.jspecify.annotations.NullMarked;
