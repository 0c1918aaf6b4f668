package io.github.skywalker.network.requests;

import com.google.protobuf.MessageLite;
import io.github.skywalker.proto.GroupRequest;
import java.util.List;
import java.util.function.Consumer;

/** Divides requests and replies into messages of a limited size. */
public final class Batches {
  /** The most single requests or replies in one message; see {@link Runs}. */
  public static final int MAX_ITEMS = 1_024;

  /** The most bytes in one message, unless a single item has more. */
  public static final int MAX_BYTES = 128 << 10;

  private Batches() {}

  /** Passes consecutive parts of a list to a sender. */
  public static <T extends MessageLite> void split(List<T> items, Consumer<List<T>> sender) {
    int first = 0;
    long bytes = 0;
    int counted = 0;
    for (int i = 0; i < items.size(); i++) {
      int size = items.get(i).getSerializedSize();
      int count = items.get(i) instanceof GroupRequest request ? Runs.count(request) : 1;
      if (i > first && (bytes + size > MAX_BYTES || counted + count > MAX_ITEMS)) {
        sender.accept(items.subList(first, i));
        first = i;
        bytes = 0;
        counted = 0;
      }
      bytes += size;
      counted += count;
    }
    if (first < items.size()) {
      sender.accept(items.subList(first, items.size()));
    }
  }
}
