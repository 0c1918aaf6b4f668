package io.github.skywalker.examples.journey.importer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects the words of consecutive elements, and passes them on in amounts that fit a command. */
final class Chunks {

  private static final int CHUNK_ELEMENTS = 1000;
  private static final int CHUNK_BYTES = 256 << 10;

  /** Receives the words of whole elements. */
  interface Receiver {
    void accept(List<byte[]> words) throws IOException;
  }

  private final Receiver receiver;
  private List<byte[]> words = new ArrayList<>();
  private int elements;
  private long bytes;

  Chunks(Receiver receiver) {
    this.receiver = receiver;
  }

  void add(List<byte[]> element) throws IOException {
    long size = element.stream().mapToLong(word -> word.length + 1L).sum();
    if (elements == CHUNK_ELEMENTS || bytes + size > CHUNK_BYTES) {
      flush();
    }
    words.addAll(element);
    elements++;
    bytes += size;
  }

  void flush() throws IOException {
    if (elements > 0) {
      List<byte[]> full = words;
      words = new ArrayList<>();
      elements = 0;
      bytes = 0;
      receiver.accept(full);
    }
  }
}
