/** Makes the response cache a part of a node: its lifecycle, status and admin routes. */
@NullMarked
package io.headgate.cache.node;

import org.jspecify.annotations.NullMarked;
