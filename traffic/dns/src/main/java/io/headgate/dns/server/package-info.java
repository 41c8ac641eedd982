@NullMarked
package io.headgate.dns.server;

import org.jspecify.annotations.NullMarked;
