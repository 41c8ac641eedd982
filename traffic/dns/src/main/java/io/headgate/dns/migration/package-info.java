/**
 * Moves a zone from another name server, for {@code headgate dns import} and {@code headgate dns compare}. Sans-I/O.
 *
 * <ol>
 *   <li>{@code IncomingTransfer} reads an AXFR into a {@code TransferredZone}, which writes a zone file.
 *   <li>{@code ComparisonQueries} lists the queries that cover a zone.
 *   <li>{@code ZoneComparison} sends them to the old server and to a {@code DnsResponder}, and reports differences.
 * </ol>
 *
 * <p>A transfer is not the whole truth about a zone: providers answer ALIAS, weighted and location-based records at
 * query time, and transfer a placeholder or nothing. That is why the comparison queries the old server.
 */
@NullMarked
package io.headgate.dns.migration;

import org.jspecify.annotations.NullMarked;
