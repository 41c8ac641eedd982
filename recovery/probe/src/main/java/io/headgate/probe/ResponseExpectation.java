package io.headgate.probe;

/**
 * An assertion about the status, a header or the body of an HTTP step's response. Texts may contain {@code ${name}} and
 * are compared literally.
 */
public sealed interface ResponseExpectation {
    /**
     * The status is within these, both included. A step without such an expectation wants 200 to 399.
     *
     * @param least {@code 100..most}
     * @param most {@code least..599}
     */
    record Status(int least, int most) implements ResponseExpectation {
        public Status {
            if (least < 100 || most > 599 || least > most) {
                throw new IllegalArgumentException("status: " + least + ".." + most + " (expected: within 100..599)");
            }
        }
    }

    /** A field of this name, in any case, contains a text; an empty one if the field is only to be there. */
    record Field(String name, String text) implements ResponseExpectation {}

    /** The body contains a text. */
    record Text(String text) implements ResponseExpectation {}

    /**
     * The body is JSON and has this value at a place.
     *
     * @param pointer as in RFC 6901: {@code /items/0/price}
     * @param text the value as JSON writes it, a text without its quotes
     */
    record Json(String pointer, String text) implements ResponseExpectation {
        public Json {
            JsonPointers.check(pointer);
        }
    }
}
