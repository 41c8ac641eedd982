/** Reads the arguments of directives from third-party modules that distributions ship with nginx. */
@NullMarked
package io.headgate.importer.nginx.module;

import org.jspecify.annotations.NullMarked;
