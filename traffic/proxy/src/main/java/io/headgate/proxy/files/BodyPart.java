package io.headgate.proxy.files;

import io.headgate.proxy.message.ByteRange;

/** A piece of a response body: Latin-1 text, and then a range of the file. Either may be empty. */
record BodyPart(String prefix, ByteRange range) {
    long length() {
        return prefix.length() + range.length();
    }
}
