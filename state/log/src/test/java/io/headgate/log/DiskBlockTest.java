package io.headgate.log;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.nio.ByteBuffer;

final class DiskBlockTest {
    @HegelTest
    void whatIsUsedEndsWithTheBlockOfTheLastByteThatIsNotZero(TestCase tc) {
        int blocks = tc.draw(integers(1, 400), "blocks");
        ByteBuffer buffer = ByteBuffer.allocate(blocks * DiskBlock.BYTES);
        assertThat(DiskBlock.used(buffer)).isZero();

        int last = tc.draw(integers(0, buffer.capacity() - 1), "last");
        buffer.put(last, (byte) 1);
        buffer.put(tc.draw(integers(0, last), "another"), (byte) -1);

        assertThat(DiskBlock.used(buffer)).isEqualTo(DiskBlock.roundUp(last + 1));
    }
}
