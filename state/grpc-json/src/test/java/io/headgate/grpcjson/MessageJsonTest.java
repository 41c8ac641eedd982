package io.headgate.grpcjson;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.doubles;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Message;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the JSON mapping of messages, using protobuf's built-in messages, which have fields of most types. */
class MessageJsonTest {
    @HegelTest(testCases = 100)
    void whatIsWrittenIsReadAsItWas(TestCase tc) {
        var option = UninterpretedOption.newBuilder();
        for (int part = tc.draw(integers(0, 2)); part > 0; part--) {
            option.addName(
                    NamePart.newBuilder().setNamePart(tc.draw(text(), "part")).setIsExtension(tc.draw(booleans())));
        }
        option.setIdentifierValue(tc.draw(text(), "identifier"))
                .setPositiveIntValue(tc.draw(longs(), "unsigned"))
                .setNegativeIntValue(tc.draw(longs(), "signed"))
                .setDoubleValue(tc.draw(doubles(), "double"))
                .setStringValue(ByteString.copyFrom(tc.draw(binary(), "bytes")));
        var field = FieldDescriptorProto.newBuilder()
                .setNumber(tc.draw(integers(), "number"))
                .setType(tc.draw(sampledFrom(FieldDescriptorProto.Type.values()), "type"))
                .setOptions(FieldOptions.newBuilder().addUninterpretedOption(option))
                .build();
        assertThat(read(write(field), field)).containsExactly(field);
    }

    @Test
    void numbersOf64BitsAreTextAndBytesBase64AndNamesAsInTheProtoFile() {
        assertThat(write(UninterpretedOption.newBuilder()
                        .setIdentifierValue("a\"b")
                        .setPositiveIntValue(-1)
                        .setNegativeIntValue(-1)
                        .setStringValue(ByteString.copyFrom(new byte[] {-1, -1, -1, -1}))
                        .build()))
                .isEqualTo("{\"identifier_value\":\"a\\\"b\",\"positive_int_value\":\"18446744073709551615\","
                        + "\"negative_int_value\":\"-1\",\"string_value\":\"/////w==\"}");
    }

    @Test
    void allFormsThatClientsUseAreRead() {
        var expected = UninterpretedOption.newBuilder()
                .setPositiveIntValue(7)
                .setNegativeIntValue(-7)
                .setStringValue(ByteString.copyFrom(new byte[] {-1, -1, -1, -1}))
                .build();
        for (String each : List.of(
                "{\"positive_int_value\":7,\"negative_int_value\":\"-7\",\"string_value\":\"/////w==\"}",
                "{\"positiveIntValue\":\"7\",\"negativeIntValue\":-7,\"stringValue\":\"_____w\"}",
                "{\"string_value\":\"/////w\",\"positive_int_value\":7,\"name\":null,\"new\":{\"a\":[1]},"
                        + "\"negative_int_value\":-7}")) {
            assertThat(read(each, expected)).as(each).containsExactly(expected);
        }
        var typed = FieldDescriptorProto.newBuilder()
                .setType(FieldDescriptorProto.Type.TYPE_BOOL)
                .build();
        assertThat(read("{\"type\":\"TYPE_BOOL\"}\n{\"type\":8}", typed)).containsExactly(typed, typed);
        assertThat(read("", typed)).isEmpty();
    }

    @Test
    void whatIsWrongIsNamedWithItsPlace() {
        assertRefused("{\"name\":[{\"is_extension\":1}]}", "/name/0/is_extension: 1 (expected: true or false)");
        assertRefused("{\"positive_int_value\":-1}", "/positive_int_value: -1 (expected: a number of type uint64)");
        assertRefused("{\"negative_int_value\":1.5}", "/negative_int_value: 1.5 (expected: a number of type int64)");
        assertRefused("{\"string_value\":\"a b\"}", "/string_value: a b (expected: a Base64 string)");
        assertRefused("{\"name\":{}}", "/name: START_OBJECT (expected: an array)");
        assertRefused("[]", "START_ARRAY (expected: an object)");
        assertRefused("{\"name\"", "(expected: JSON)");
        assertRefused("key=value", "(expected: JSON)");
        assertRefused("[".repeat(100_000), "(expected: an object)");
        assertRefused("{\"name\":" + "[".repeat(100_000), "(expected: an object)");
        assertRefused("{\"new\":" + "[".repeat(100_000), "(expected: JSON)");
    }

    private static void assertRefused(String json, String why) {
        assertThatThrownBy(() -> read(json, UninterpretedOption.getDefaultInstance()))
                .as(json.substring(0, Math.min(json.length(), 50)))
                .hasMessageStartingWith("INVALID_ARGUMENT: headgate: ")
                .hasMessageEndingWith(why);
    }

    private static String write(Message message) {
        ByteBuf text = JsonBuffers.write(ByteBufAllocator.DEFAULT, json -> ProtobufJsonWriter.write(json, message));
        try {
            return text.toString(StandardCharsets.UTF_8);
        } finally {
            text.release();
        }
    }

    private static List<Message> read(String json, Message kind) {
        return ProtobufJsonReader.read(Unpooled.copiedBuffer(json, StandardCharsets.UTF_8), kind);
    }
}
