package io.headgate.grpcjson;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * Parses protobuf messages from JSON by the standard mapping: fields by their .proto name or in camel case, numbers as
 * numbers or strings, bytes in either Base64 alphabet with or without padding, enum values by name or number. Like etcd
 * it ignores unknown fields, so that newer clients work with older servers.
 */
final class ProtobufJsonReader {
    /** Of a wrong value: it is the client's, who knows the rest. */
    private static final int TOLD_CHARS = 100;

    private final JsonParser json;

    private ProtobufJsonReader(JsonParser json) {
        this.json = json;
    }

    /**
     * Reads every message there is, one after the other.
     *
     * @param kind any message of the type that is expected
     * @throws StatusRuntimeException if the text is not JSON or not of such messages; it says where, and what is
     *     expected
     */
    static List<Message> read(ByteBuf text, Message kind) {
        var messages = new ArrayList<Message>();
        try (JsonParser json =
                JsonBuffers.FACTORY.createParser(ObjectReadContext.empty(), ByteBufUtil.getBytes(text))) {
            var reader = new ProtobufJsonReader(json);
            while (json.nextToken() != null) {
                messages.add(reader.message(kind.newBuilderForType()));
            }
        } catch (JacksonException failed) {
            throw refusal(failed.getOriginalMessage() + " (expected: JSON)");
        }
        return messages;
    }

    private static StatusRuntimeException refusal(String why) {
        return Status.INVALID_ARGUMENT.withDescription("headgate: " + why).asRuntimeException();
    }

    /** At what is wrong. */
    private StatusRuntimeException expected(String what) {
        String place = json.streamReadContext().pathAsPointer().toString();
        JsonToken found = json.currentToken();
        String value = found != null && found.isScalarValue() ? json.getString() : found + "";
        return refusal((place.isEmpty() ? "" : place + ": ") + value.substring(0, Math.min(value.length(), TOLD_CHARS))
                + " (expected: " + what + ")");
    }

    private Message message(Message.Builder into) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw expected("an object");
        }
        while (json.nextToken() != JsonToken.END_OBJECT) {
            FieldDescriptor field = field(into.getDescriptorForType(), json.currentName());
            JsonToken first = json.nextToken();
            if (field == null) {
                json.skipChildren();
            } else if (first != JsonToken.VALUE_NULL) {
                into.setField(field, field.isRepeated() ? values(into, field) : value(into, field));
            }
        }
        return into.build();
    }

    private static @Nullable FieldDescriptor field(Descriptor type, String name) {
        FieldDescriptor field = type.findFieldByName(name);
        if (field != null) {
            return field;
        }
        for (FieldDescriptor each : type.getFields()) {
            if (each.getJsonName().equals(name)) {
                return each;
            }
        }
        return null;
    }

    private List<Object> values(Message.Builder in, FieldDescriptor field) {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw expected("an array");
        }
        var values = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            values.add(value(in, field));
        }
        return values;
    }

    private Object value(Message.Builder in, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(in.newBuilderForField(field));
            case BYTE_STRING -> bytes();
            case STRING -> text("text");
            case BOOLEAN -> truth();
            case ENUM -> named(field.getEnumType());
            case INT, LONG, FLOAT, DOUBLE -> number(field);
        };
    }

    private String text(String expected) {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw expected(expected);
        }
        return json.getString();
    }

    private ByteString bytes() {
        String text = text("a Base64 string");
        boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        try {
            return ByteString.copyFrom((isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException _) {
            throw expected("a Base64 string");
        }
    }

    private Boolean truth() {
        return switch (json.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case null, default -> throw expected("true or false");
        };
    }

    private Object named(EnumDescriptor type) {
        String text = scalar("a name or a number");
        var value = json.currentToken() == JsonToken.VALUE_STRING ? type.findValueByName(text) : null;
        if (value != null) {
            return value;
        }
        try {
            return type.findValueByNumberCreatingIfUnknown(Integer.parseInt(text));
        } catch (NumberFormatException _) {
            throw expected("one of " + type.getValues());
        }
    }

    private Object number(FieldDescriptor field) {
        String text = scalar("a number");
        try {
            return switch (field.getType()) {
                case UINT64, FIXED64 -> Long.parseUnsignedLong(text);
                case INT64, SINT64, SFIXED64 -> Long.parseLong(text);
                case UINT32, FIXED32 -> Integer.parseUnsignedInt(text);
                case DOUBLE -> Double.parseDouble(text);
                case FLOAT -> Float.parseFloat(text);
                default -> Integer.parseInt(text);
            };
        } catch (NumberFormatException _) {
            throw expected("a number of type " + field.getType().name().toLowerCase(Locale.ROOT));
        }
    }

    /** What is no object, array or truth value. */
    private String scalar(String expected) {
        return switch (json.currentToken()) {
            case VALUE_STRING, VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getString();
            case null, default -> throw expected(expected);
        };
    }
}
