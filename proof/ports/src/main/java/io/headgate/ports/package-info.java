/**
 * Ports for tests that have to name one before its server is there, or want one where nobody answers. A port that the
 * kernel has chosen is anybody's again when its socket is closed, and the tests of other modules run meanwhile.
 */
@NullMarked
package io.headgate.ports;

import org.jspecify.annotations.NullMarked;
