/** Tables in the store. */
@NullMarked
package io.headgate.sql.storage;

import org.jspecify.annotations.NullMarked;
