/** The words, directives, options and sections of an HAProxy configuration, without their meaning. */
@NullMarked
package io.headgate.importer.haproxy.syntax;

import org.jspecify.annotations.NullMarked;
