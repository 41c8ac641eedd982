@NullMarked
package io.headgate.dns.steering;

import org.jspecify.annotations.NullMarked;
