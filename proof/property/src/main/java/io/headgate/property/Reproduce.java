package io.headgate.property;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists test cases, as printed in reports, that a {@link HegelTest} runs first. They are replayed from their choices,
 * so their meaning changes when the property draws other values. To keep a case permanently, write a separate test with
 * the values from the report.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Reproduce {
    /** The texts. */
    String[] value();
}
