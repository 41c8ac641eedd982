/**
 * The route action {@code stats}, which responds with the node's traffic statistics. This package only declares it. A
 * node provides the filter, from {@code io.headgate.node.stats}.
 */
@NullMarked
package io.headgate.configuration.filter.stats;

import org.jspecify.annotations.NullMarked;
