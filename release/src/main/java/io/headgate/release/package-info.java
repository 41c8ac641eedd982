/**
 * Makes packages of what has been built, for {@code ./headgate package}: archives, a Debian package and a container
 * image. Java starts it from source, on the class path of the program that it packs, so that a checkout with a build
 * needs no other.
 *
 * <p>Whatever is written depends on the jars, the JDK and the sources alone, not on when, where or by whom: see {@link
 * io.headgate.release.PackageTree}. The AOT cache is the exception. Java writes different bytes each time, so packages
 * create it when they are installed, and the image keeps it in a layer of its own.
 */
@NullMarked
package io.headgate.release;

import org.jspecify.annotations.NullMarked;
