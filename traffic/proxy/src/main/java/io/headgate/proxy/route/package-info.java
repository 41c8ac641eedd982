@NullMarked
package io.headgate.proxy.route;

import org.jspecify.annotations.NullMarked;
