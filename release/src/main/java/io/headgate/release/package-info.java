/**
 * Builds the release packages for {@code ./headgate package}: archives, a Debian package and a container image. Java
 * runs it from source, on the class path of the program that it packages, so a built checkout needs no further build.
 *
 * <p>The output is reproducible: it depends only on the jars, the JDK and the sources, not on the time, machine or
 * user. See {@code PackageTree}. The AOT caches are the exception, because Java writes different bytes each time.
 * They are shipped all the same, because good method profiles take a longer training run than an installation should.
 * The image keeps them in a separate layer.
 */
@NullMarked
package io.headgate.release;

import org.jspecify.annotations.NullMarked;
