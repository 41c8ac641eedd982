/** DDL. */
@NullMarked
package io.headgate.sql.ddl;

import org.jspecify.annotations.NullMarked;
