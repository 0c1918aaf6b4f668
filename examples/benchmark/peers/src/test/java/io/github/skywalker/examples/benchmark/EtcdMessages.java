package io.github.skywalker.examples.benchmark;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.UncheckedIOException;
import java.util.List;

/** Encodes and decodes the fields of etcd's messages by their numbers. */
final class EtcdMessages {

  private EtcdMessages() {}

  static ByteString encode(int number, ByteString content) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(content)
        .build()
        .toByteString(number);
  }

  static ByteString encode(int number, long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build().toByteString(number);
  }

  /** Returns the content of a field that occurs at most once; empty if it is missing. */
  static ByteString bytes(ByteString message, int number) {
    return ByteString.copyFrom(field(message, number).getLengthDelimitedList());
  }

  /** Returns the value of an integer field; 0 if it is missing. */
  static long number(ByteString message, int number) {
    List<Long> values = field(message, number).getVarintList();
    return values.isEmpty() ? 0 : values.get(0);
  }

  static UnknownFieldSet.Field field(ByteString message, int number) {
    try {
      return UnknownFieldSet.parseFrom(message).getField(number);
    } catch (InvalidProtocolBufferException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}
