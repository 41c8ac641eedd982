package io.headgate.property;

/** The mode of a property run: a full run with shrinking, or a single test case. */
public enum Mode {
    /** Many test cases, and what fails is made small. */
    TEST_RUN,
    /** One random test case, for a driver outside that repeats and judges by itself. */
    SINGLE_TEST_CASE
}
