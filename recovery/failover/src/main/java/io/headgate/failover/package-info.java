/**
 * Data stores that fail over: how they stand at each site, what a failover would meet, fencing and promotion, the way
 * back, and copies to try things on. The module knows nothing of plans; {@code drill} calls it, and so can any program.
 *
 * {@snippet lang=java :
 * var west = PostgresServerSpec.of("db-west", 5432, data, programs, new Machine(List.of("ssh", "postgres@db-west")));
 * var spec = new DataStoreSpec.Postgres(servers, login, login, PostgresCopySettings.of(programs,
 * Machine.as("postgres")), null); try (DataStore orders = DataStores.open("orders", spec, store)) {
 *     orders.findings("east", "west").forEach(finding -> System.out.println(finding.message()));
 *     try (Fork copy = orders.fork("west", CopyPlacement.onLoopback(folder), progress -> {})) {
 *         test(copy.environment()); // writes as it likes
 *     }
 * }
 * }
 *
 * <p>{@link io.headgate.failover.DataStore} is what every data store does, {@link io.headgate.failover.DataStoreSpec}
 * says how one is reached: PostgreSQL with or without Patroni, Headgate's own store, or commands for anything else.
 * docs/drills-databases.md says what people have to prepare, and {@code PostgresSafety} lists the rules that every
 * action on PostgreSQL keeps. Tests of others get two real servers from {@code PostgresPair}, in the module's test jar.
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li><b>Each call may be the last of its process.</b> Nothing is remembered here: a call looks how things are, and
 *       goes on from there. A server that was fenced has a {@code standby.signal}, so that whoever starts it finds a
 *       standby, and only who makes it the primary takes that away.
 *   <li><b>Who writes is decided in the store</b>, by {@code WriterAssignment}: in one epoch writes end once and begin
 *       once. A process that wakes up after the failover is over is refused.
 *   <li><b>A copy reaches nobody.</b> It has its own configuration, which names what applications notice and leaves out
 *       the rest; it neither archives nor replicates, and no link leads out of its folder.
 *   <li><b>Nothing outlives who needs it.</b> A copy's server ends when its input does, which the system closes for a
 *       process that dies.
 *   <li><b>Values are arguments, never text of a script.</b> Passwords go by way of the input, as the words of a
 *       command are seen by everybody.
 *   <li>Ids of findings stay: reports recognise by them what was found before.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>PostgreSQL knows no epochs.</b> An old primary that nobody can reach takes writes for ever. So a {@link
 *       io.headgate.failover.fencing.PostgresFencingAgent} beside each server holds a lease and ends the server before
 *       the lease ends. A guard that cannot say that its server is well does the same: who has a dead disk and a lease
 *       would keep the other site from taking over. {@code FencingPolicy} decides, without I/O; a test goes through all
 *       orders in which two guards, their servers, the network and who fails over can act. Patroni does the same and
 *       manages whole clusters; this leaves a cluster as its owner has set it up.
 *   <li><b>Servers are worked on by their own programs, in short scripts.</b> So it is the same here, as another user,
 *       in a network namespace and by {@code ssh}, and nothing has to be installed on a server's machine.
 *   <li><b>Whether a new primary has been written to is told by transaction numbers.</b> Places in the log move without
 *       anybody writing, and statistics come late.
 *   <li><b>A copy recovers into a timeline of its own.</b> Its log could not be taken for production's even if it got
 *       out.
 *   <li><b>A copy of Headgate's store is in memory.</b> It is up in a second or two, and leaves nothing on a disk.
 * </ul>
 */
@NullMarked
package io.headgate.failover;

import org.jspecify.annotations.NullMarked;
