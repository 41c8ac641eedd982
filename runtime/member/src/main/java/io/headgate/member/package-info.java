@NullMarked
package io.headgate.member;

import org.jspecify.annotations.NullMarked;
