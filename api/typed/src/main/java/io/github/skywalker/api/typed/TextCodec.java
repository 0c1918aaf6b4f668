package io.github.skywalker.api.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The codec of text in UTF-8. */
final class TextCodec implements Codec<String> {

  @Override
  public byte[] encode(String text) {
    return text.getBytes(UTF_8);
  }

  @Override
  public String decode(byte[] bytes) throws IOException {
    return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }
}
