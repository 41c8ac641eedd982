@NullMarked
package io.headgate.dns.map;

import org.jspecify.annotations.NullMarked;
