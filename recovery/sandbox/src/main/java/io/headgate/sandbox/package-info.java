/**
 * An isolated copy of a site in which a failover is rehearsed: its own processes, files and network on this machine,
 * with no route to the outside. Applications keep their production configuration and find production's names and
 * addresses. All other traffic goes to an egress stub, which responds and records it. This module knows nothing of
 * drill plans, Headgate's configuration or databases: the caller decides what runs in a {@code Sandbox}.
 *
 * {@snippet lang=java :
 * List<Finding> missing = Sandbox.missing(); // what this machine lacks, and how to install it
 * var settings = new SandboxSettings(
 *         Path.of("/var/lib/headgate/bubbles"),
 *         Map.of("db.example.com", List.of(InetAddress.ofLiteral("10.1.0.5"))),
 *         List.of(InetAddress.ofLiteral("10.1.0.1")),
 *         Map.of("east", List.of(IpNetwork.parse("10.0.0.0/16"))),
 *         List.of(new StubResponse("api.payments.example", "/", 200, "application/json", "{\"paid\": true}")),
 *         List.of());
 * try (Sandbox sandbox = Sandbox.open(settings)) {
 *     sandbox.start(shop);
 *     List<ApplicationState> started = sandbox.awaitReady();
 *     visit(sandbox.entrance(new InetSocketAddress("10.1.0.1", 8080)));
 *     return sandbox.findings();
 * }
 * }
 *
 * <h2>Structure</h2>
 *
 * <p>This package is the owner's side. {@code sandbox.egress} is the stub, and {@code sandbox.model} has the types that
 * both use.
 *
 * <pre>
 *   owner process                         sandbox: mount, network, PID, IPC and UTS namespaces
 *   -------------                         ----------------------------------------------------
 *   Sandbox ------- standard input -----> SandboxInit's shell, PID 1: exits at end of input
 *     |                                     |
 *     |                                   EgressStub: EgressConnection, SandboxDnsServer, EgressDatagrams
 *     +-- EgressControlClient -- socket -> EgressControlServer   ^
 *     |   SandboxPortForward                |                    | outbound traffic (SandboxNetworkRules)
 *     |                                     v                    |
 *     +-- nsenter ----------------------> applications ----------+
 * </pre>
 *
 * <ul>
 *   <li><b>Network and names.</b> The only interface is loopback. Traffic to outside addresses is redirected to the
 *       stub, which also answers DNS.
 *   <li><b>Files.</b> {@code OverlayFileSystem} mounts an overlay on each directory of this machine. All files are
 *       visible, and writes stay in the sandbox's directory. A socket below an overlay is disconnected, so a database
 *       on this machine is not reachable through its Unix socket either.
 *   <li><b>Trust.</b> {@code SandboxTrustStores} adds a CA, generated for the sandbox, to every system and Java trust
 *       store.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>No interface, route, socket or writable file leads out of a sandbox, except for shared directories. Any new
 *       mechanism that could lead out is closed by default and opened only for a stated reason.
 *   <li>A sandbox's directory is its only named object on this machine. Everything else ends with PID 1, which exits
 *       when its owner does, for any reason. Leftover directories are removed when the next sandbox is opened.
 *   <li>The sandbox contains well-behaved programs and is not a security boundary: root inside it can escape.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>The namespaces are anonymous.</b> Named network namespaces, links and bridges, as {@code ip netns} creates
 *       them, remain when their creator is killed. Here the kernel cleans up.
 *   <li><b>Applications are not reconfigured</b> with other addresses, ports or directories, because their production
 *       configuration is what the rehearsal has to test.
 * </ul>
 */
@NullMarked
package io.headgate.sandbox;

import org.jspecify.annotations.NullMarked;
