@NullMarked
package io.headgate.cli.sql;

import org.jspecify.annotations.NullMarked;
