/**
 * A node's DNSSEC keys: their storage, their publication to the DNS server, and the loop that rolls them over.
 *
 * <p>{@code DnssecComponent} starts a {@code DnssecService} once a zone is configured as signed or has stored keys. The
 * service keeps {@code ZoneKeyRings} in step with the storage, and passes them to the DNS server. On the node that
 * leads, {@code RolloverRunner} checks each zone's delegation and steps the state machine of {@code dns.rollover}.
 * {@code DnssecEntries} describes what is stored.
 *
 * <h2>Design notes</h2>
 *
 * <p><b>Stored keys decide whether a zone is signed, not the configuration.</b> The parent's DS record outlives a
 * rollback, and an unsigned answer would then be rejected by every validating resolver. A node whose configuration
 * does not mention DNSSEC learns of the keys from {@code SharedConfigSource.dnssecEntries}, or from its data directory.
 *
 * <p><b>Every write of keys is conditional.</b> An operator's request can therefore be applied by the node that
 * receives it, and accepted or rejected at once. The leader lease only keeps all nodes from querying the parent.
 *
 * <p><b>Unreadable keys do not make a node unready.</b> If all nodes had the same wrong sealing key, load balancers
 * would then stop HTTP traffic too. SERVFAIL already sends resolvers to the zone's other name servers.
 */
@NullMarked
package io.headgate.node.dnssec;

import org.jspecify.annotations.NullMarked;
