/** The DNSSEC settings of a zone. */
@NullMarked
package io.headgate.configuration.dnssec;

import org.jspecify.annotations.NullMarked;
