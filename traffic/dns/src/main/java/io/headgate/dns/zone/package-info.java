/**
 * Compiled DNS zones and zone files. Sans-I/O: the caller opens files, through {@code ZoneFile.Text}.
 *
 * <p>{@code Zone.of} compiles records and steered hosts, and {@code ZoneFile} does the same for a zone file. Both fill
 * a {@code ZoneDraft}, which {@code ZoneCompiler} validates and lays out in one array with every answer pre-rendered.
 * Compile on a control thread; a {@code Zone} and the {@code ZoneSet} of a server are immutable. {@code ZoneLinter}
 * warns about valid records whose targets do not resolve.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A change recompiles its whole zone</b>, which takes some seconds for a million names. If such zones changed
 *       often, a zone's array would have to be split.
 *   <li><b>The serial number is computed from the records</b>, unless a zone file has one. Nodes with the same records
 *       then show the same serial without coordination. It does not increase, so {@code dns.transfer} replaces
 *       it in a zone that has secondaries.
 * </ul>
 */
@NullMarked
package io.headgate.dns.zone;

import org.jspecify.annotations.NullMarked;
