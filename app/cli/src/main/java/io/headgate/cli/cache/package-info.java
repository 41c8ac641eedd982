/** {@code headgate cache}, which purges the response cache through a node's admin API. */
@NullMarked
package io.headgate.cli.cache;

import org.jspecify.annotations.NullMarked;
