package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** A reply with its exact bytes: the first line, the bytes of a string, and its elements. */
public record Resp(String head, String body, List<Resp> elements) {

  public static Resp parse(String bytes) {
    try {
      InputStream in = new ByteArrayInputStream(Bytes.of(bytes));
      Resp reply = read(in);
      assertEquals(0, in.available(), bytes);
      return reply;
    } catch (IOException incomplete) {
      throw new AssertionError(bytes, incomplete);
    }
  }

  static Resp read(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = 0; next != '\n'; line.append((char) next)) {
      next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
    }
    char type = line.charAt(0);
    int length = "$=*~%>".indexOf(type) < 0 ? -1 : Integer.parseInt(line.substring(1).trim());
    if (length >= 0 && (type == '$' || type == '=')) {
      return new Resp(line.toString(), Bytes.text(in.readNBytes(length + 2)), List.of());
    }
    List<Resp> elements = new ArrayList<>();
    for (int i = type == '%' ? 2 * length : length; i > 0; i--) {
      elements.add(read(in));
    }
    return new Resp(line.toString(), "", elements);
  }

  public boolean isError() {
    return head.startsWith("-");
  }

  public String bytes() {
    return head + body + elements.stream().map(Resp::bytes).collect(Collectors.joining());
  }

  public Resp sorted() {
    return new Resp(
        head,
        body,
        elements.stream().map(Resp::sorted).sorted(Comparator.comparing(Resp::bytes)).toList());
  }

  /** Returns a short form, such as {@code [a, 1, nil]}. */
  @Override
  public String toString() {
    if (head.matches("(?s)([$*]-1|_).*")) {
      return "nil";
    }
    if (!body.isEmpty()) {
      return body.substring(0, body.length() - 2);
    }
    return "*~%>".indexOf(head.charAt(0)) < 0 ? head.substring(1).trim() : elements.toString();
  }
}
