/**
 * Checks whether a site could take over now, and reports what would go wrong as findings.
 *
 * <p>{@code FailoverReadiness} combines the findings of the data stores with those of {@code ProxyReadiness} (the
 * configuration and the nodes' status), {@code SiteCheck} (reachability, certificates and clocks) and
 * {@code VersionCheck} (application versions at both sites).
 */
@NullMarked
package io.headgate.drill.readiness;

import org.jspecify.annotations.NullMarked;
