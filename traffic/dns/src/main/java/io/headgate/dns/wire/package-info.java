@NullMarked
package io.headgate.dns.wire;

import org.jspecify.annotations.NullMarked;
