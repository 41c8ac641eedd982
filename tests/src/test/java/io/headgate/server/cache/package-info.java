/** System tests of the response cache. */
@NullMarked
package io.headgate.server.cache;

import org.jspecify.annotations.NullMarked;
