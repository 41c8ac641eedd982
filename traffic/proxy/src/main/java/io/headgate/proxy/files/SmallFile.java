package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.BufferedResponse;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.ResponseSource;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;

/** A file whose content is in memory. */
final class SmallFile implements StaticFile {
    private final FileHeaders headers;
    private final byte[] content;
    private final BufferedResponse whole;

    private SmallFile(FileHeaders headers, byte[] content) {
        this.headers = headers;
        this.content = content;
        whole = new BufferedResponse(headers.whole(RequestMethod.GET), Unpooled.wrappedBuffer(content));
    }

    /** Reads the whole file. Blocks. */
    static SmallFile read(FileHeaders headers, OpenFile file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment content = arena.allocate(headers.size());
            RewriteDetector.readFully(file::read, content.asByteBuffer(), 0);
            if (file.isRewritten()) {
                throw new FileChangedException();
            }
            return new SmallFile(headers, content.toArray(ValueLayout.JAVA_BYTE));
        }
    }

    @Override
    public FileHeaders headers() {
        return headers;
    }

    @Override
    public int memoryBytes() {
        return content.length;
    }

    @Override
    public ResponseSource whole(FilterContext request) {
        return whole;
    }

    @Override
    public ResponseSource parts(FilterContext request, ResponseHead head, List<BodyPart> parts) {
        var body = new ByteArrayOutputStream((int) head.contentLength());
        for (BodyPart part : parts) {
            body.writeBytes(part.prefix().getBytes(ISO_8859_1));
            body.write(content, (int) part.range().from(), (int) part.range().length());
        }
        return new BufferedResponse(head, Unpooled.wrappedBuffer(body.toByteArray()));
    }
}
