/** The names, generated records, transfers and warnings of a configured DNS zone. */
@NullMarked
package io.headgate.configuration.zone;

import org.jspecify.annotations.NullMarked;
