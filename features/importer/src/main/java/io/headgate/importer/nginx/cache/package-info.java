/**
 * Translates the settings of nginx's response caches that do not depend on the request. The directives of {@code
 * proxy_cache}, {@code fastcgi_cache} and {@code uwsgi_cache} differ only in their prefix.
 */
@NullMarked
package io.headgate.importer.nginx.cache;

import org.jspecify.annotations.NullMarked;
