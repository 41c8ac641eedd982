/** Errors, notices and limits, which all other packages of the SQL engine share. */
@NullMarked
package io.headgate.sql.error;

import org.jspecify.annotations.NullMarked;
