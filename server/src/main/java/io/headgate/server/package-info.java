/**
 * The entrance hall: the command line, the admin endpoint, and the wiring of everything else into one program. Every
 * command of {@code headgate help} is a class {@code ...Command}; {@code Main} lists them.
 *
 * <h2>A node that serves</h2>
 *
 * <p>{@code NodeRuntime} starts and ends it. {@link io.headgate.configuration.ConfigReloader} reads what is to be
 * served, from a file or, by {@link io.headgate.fleet.SharedConfigSource}, from the store; {@code ServingNode} puts it
 * into force, whole or not at all. {@code MaintenanceThread} repeats what has to be done now and then. {@code
 * AdminServer} answers operators; {@code AdminRoute} lists what, and who may ask.
 *
 * <h2>What a node shows of itself</h2>
 *
 * <p>{@code NodeStatus} is the relation of all that {@code /status}, {@code headgate status} and {@code /metrics} show
 * of a node; the classes named {@code ...Row} have the relations inside it. {@code io.headgate.telemetry} says how to
 * add a figure.
 *
 * <p>{@code DnsNode}, {@code KernelListeners} and the event log learn from the data plane's {@link
 * io.headgate.proxy.health.HealthFeed} how endpoints stand. A control loop that has to know listens there, too: the
 * event log is for people.
 *
 * <h2>A member of the store</h2>
 *
 * <p>{@code StoreMember} is one, for {@code headgate store serve} and for nodes. {@code MemberSettings} says how it
 * comes to be: it founds a cluster, joins one, or is what its folder says, which outranks flags.
 *
 * <h2>Metrics have no registry</h2>
 *
 * <p>A scrape walks the configuration in force and the workers' counters. So what is not configured any more cannot
 * stay, and no label can come from a request.
 */
@NullMarked
package io.headgate.server;

import org.jspecify.annotations.NullMarked;
