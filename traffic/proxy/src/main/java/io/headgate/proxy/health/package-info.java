@NullMarked
package io.headgate.proxy.health;

import org.jspecify.annotations.NullMarked;
