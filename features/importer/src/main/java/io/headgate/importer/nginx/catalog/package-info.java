/** Lists the directives of nginx that the importer knows, and judges those that the translation does not read. */
@NullMarked
package io.headgate.importer.nginx.catalog;

import org.jspecify.annotations.NullMarked;
