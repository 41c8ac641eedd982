/**
 * A copy of a site that reaches nobody outside: processes, files and a network of their own on this machine, in which a
 * failover is rehearsed. The copies keep the configuration that they have in production, and find its names and
 * addresses; whom else they call is a sink, which answers and remembers. The module knows nothing of plans, of
 * Headgate's configuration or of databases: whoever opens a bubble says what is in it.
 *
 * {@snippet lang=java :
 * List<Finding> missing = Bubble.missing(); // what this machine lacks, and how to get it
 * var settings = new SandboxSettings(
 *         Path.of("/var/lib/headgate/bubbles"),
 *         Map.of("db.example.com", List.of(InetAddress.ofLiteral("10.1.0.5"))),
 *         List.of(InetAddress.ofLiteral("10.1.0.1")),
 *         Map.of("east", List.of(Network.parse("10.0.0.0/16"))),
 *         List.of(new StubResponse("api.payments.example", "/", 200, "application/json", "{\"paid\": true}")),
 *         List.of());
 * try (Bubble bubble = Bubble.open(settings)) {
 *     bubble.start(shop);
 *     List<ApplicationState> started = bubble.awaitReady();
 *     visit(bubble.entrance(new InetSocketAddress("10.1.0.1", 8080)));
 *     return bubble.findings();
 * }
 * }
 *
 * <h2>What it is made of</h2>
 *
 * <pre>
 *   this process                     the bubble: namespaces for mounts, network, processes, IPC and names
 *   ------------                     -------------------------------------------------------------
 *   Sandbox ---- standard input ----> SandboxInit's shell, process 1: ends when there is nothing more to read
 *     |                                |
 *     |                              EgressStub: Conversation, NameServer, Datagrams
 *     +-- EgressControlClient ---- a socket ------>  EgressControlServer        ^
 *     |   SandboxPortForward                     |               | what is for nobody here (SandboxNetworkRules)
 *     |                                v               |
 *     +-- nsenter ------------------> applications ----+
 * </pre>
 *
 * <ul>
 *   <li><b>Network.</b> There is the loopback and nothing else. The kernel takes every address for one of this machine,
 *       and rules of nftables send what is for none of the bubble's own to the sink. A client's socket has the address
 *       it has called as its own, so the sink knows that without asking anybody.
 *   <li><b>Names.</b> Those that nobody has get an address each, by which the sink knows who is meant.
 *   <li><b>Files.</b> {@code OverlayFileSystem} lays an overlay over each folder of this machine: all is there, and
 *       what is written stays in the bubble's folder. A socket below an overlay leads to nobody, so that the database
 *       of this machine is not reached by its file either.
 *   <li><b>Trust.</b> An authority that is made for the bubble stands in every list that a system or a Java keeps.
 * </ul>
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li>Nothing in a bubble has a link, a route, a socket or a writable file that leads out, but for shared folders.
 *       What is new and may lead out is closed first, and opened for a reason.
 *   <li>Nothing of a bubble has a name on this machine but its folder. All else lives as long as process 1 does, which
 *       ends with its owner, however that ends; the folder is swept when somebody opens the next.
 *   <li>A call is in the list before its caller has the answer.
 *   <li>It keeps honest programs in. Whoever is root inside and wants out gets out.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <p>The sink is a process inside and no thread here that enters: with more than one thread nobody may enter the
 * namespaces of a user without rights. So there is one way for root and for everybody.
 *
 * <p>Named network namespaces, links and bridges, as {@code ip netns} makes them, stay when their maker is killed. Here
 * the kernel cleans up.
 *
 * <p>Applications are not asked to take other addresses, ports or folders for the rehearsal: what they were told in
 * production is what has to be tried.
 */
@NullMarked
package io.headgate.sandbox;

import org.jspecify.annotations.NullMarked;
