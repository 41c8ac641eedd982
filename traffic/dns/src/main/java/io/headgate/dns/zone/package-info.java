@NullMarked
package io.headgate.dns.zone;

import org.jspecify.annotations.NullMarked;
