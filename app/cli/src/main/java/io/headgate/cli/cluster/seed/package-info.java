/**
 * The existing data with which {@code headgate cluster init} can start a cluster: a standalone node, a node with a
 * store of one member, or a backup.
 *
 * <p>A {@link io.headgate.cli.cluster.seed.ClusterSeed} fills a new store in a staging directory, and leaves its own
 * files in place. Writing the node file is the only step that takes effect. Until then the earlier node can run again,
 * so a repeated command never continues an earlier attempt, whose data may be outdated: it starts again.
 */
@NullMarked
package io.headgate.cli.cluster.seed;

import org.jspecify.annotations.NullMarked;
