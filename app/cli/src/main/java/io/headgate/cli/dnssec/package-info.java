/** {@code headgate dnssec}: the commands that show and change the keys of signed zones, through a node's admin API. */
@NullMarked
package io.headgate.cli.dnssec;

import org.jspecify.annotations.NullMarked;
