/** The commands that create a cluster, enrol its machines and rotate its CA. */
@NullMarked
package io.headgate.cli.cluster;

import org.jspecify.annotations.NullMarked;
