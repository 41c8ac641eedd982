/** Sessions, and the engine's public interface. */
@NullMarked
package io.headgate.sql.session;

import org.jspecify.annotations.NullMarked;
