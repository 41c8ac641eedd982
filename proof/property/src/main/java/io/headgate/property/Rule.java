package io.headgate.property;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@linkplain StateMachine state machine} that performs one action on the system under test and
 * checks the result. It takes a {@link TestCase} to draw from, or no parameter. A rule that turns out not to apply
 * calls {@link TestCase#assume} before it changes anything; {@link Precondition} declares that in advance.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Rule {}
