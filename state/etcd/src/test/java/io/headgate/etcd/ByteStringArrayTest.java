package io.headgate.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.headgate.etcd.EtcdProto.PutRequest;
import org.junit.jupiter.api.Test;

final class ByteStringArrayTest {
    private static final byte[] VALUE = "a value".getBytes(UTF_8);

    @Test
    void aValueOfAParsedMessageIsNotCopied() throws InvalidProtocolBufferException {
        PutRequest put = PutRequest.parseFrom(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(VALUE))
                .build()
                .toByteArray());
        assertThat(ByteStringArray.of(put.getValue()))
                .isSameAs(ByteStringArray.of(put.getValue()))
                .isEqualTo(VALUE);
    }

    @Test
    void whatStandsInPartOfAnArrayOrInSeveralIsCopied() {
        ByteString whole = ByteString.copyFrom(VALUE);
        assertThat(ByteStringArray.of(whole.substring(0, 3))).isEqualTo(new byte[] {'a', ' ', 'v'});
        ByteString rope = ByteString.copyFrom(new byte[300]).concat(ByteString.copyFrom(new byte[300]));
        assertThat(ByteStringArray.of(rope)).isEqualTo(new byte[600]);
        assertThat(ByteStringArray.of(ByteString.EMPTY)).isEmpty();
    }
}
