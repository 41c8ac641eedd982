/** Translates the active health checks of NGINX Plus. */
@NullMarked
package io.headgate.importer.nginx.health;

import org.jspecify.annotations.NullMarked;
