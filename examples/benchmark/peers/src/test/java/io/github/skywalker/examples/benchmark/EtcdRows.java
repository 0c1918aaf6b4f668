package io.github.skywalker.examples.benchmark;

import static io.github.skywalker.examples.benchmark.EtcdMessages.encode;
import static io.github.skywalker.examples.benchmark.EtcdMessages.field;
import static io.github.skywalker.examples.benchmark.EtcdMessages.number;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.github.skywalker.examples.benchmark.ycsb.RowBytes;
import io.github.skywalker.examples.benchmark.ycsb.RowStore;
import io.github.skywalker.examples.benchmark.ycsb.YcsbWorker;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** etcd with its default options and a client at the leader, for {@code benchmark ycsb}. */
final class EtcdRows {
  // The numbers of fields in the messages of etcd's API.
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int RANGE_PAIRS = 2;
  private static final int PAIR_REVISION = 3;
  private static final int PAIR_VALUE = 5;
  private static final int TXN_COMPARE = 1;
  private static final int TXN_SUCCESS = 2;
  private static final int TXN_FAILURE = 3;
  private static final int TXN_SUCCEEDED = 2;
  private static final int TXN_RESPONSES = 3;
  private static final int OPERATION_RANGE = 1;
  private static final int OPERATION_PUT = 2;
  private static final int COMPARE_TARGET = 2;
  private static final int COMPARE_KEY = 3;
  private static final int COMPARE_REVISION = 6;
  private static final int TARGET_REVISION = 2;

  private static final String PUT = "/etcdserverpb.KV/Put";
  private static final String RANGE = "/etcdserverpb.KV/Range";
  private static final String TXN = "/etcdserverpb.KV/Txn";

  private record Pair(ByteString key, long revision, byte[] value) {}

  private EtcdRows() {}

  public static void main(String[] arguments) throws IOException {
    YcsbWorker.serve(EtcdRows::start, List.of(arguments), System.out);
  }

  private static Map<String, YcsbWorker.Layout> start(Path directory, List<Closeable> started)
      throws IOException {
    GrpcConnection leader = new GrpcConnection(EtcdStore.startServers(directory, started));
    started.add(leader);
    return Map.of(
        "a key for each row", () -> new KeyForRow(leader),
        "a key for each field", () -> new KeyForField(leader));
  }

  /** A read gets one key. An update reads the row, and writes it if its revision is the same. */
  private record KeyForRow(GrpcConnection leader) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return leader.call(PUT, put("r" + key, RowBytes.encode(fields)));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return leader
          .call(RANGE, keyOf("r" + key))
          .thenCompose(range -> replace("r" + key, range, field.getBytes(UTF_8), value));
    }

    /** A failed transaction returns the present row, so the next attempt needs no read. */
    private CompletableFuture<Boolean> replace(
        String key, ByteString range, byte[] name, byte[] value) {
      Pair row = pairs(range).get(0);
      ByteString isUnchanged =
          encode(COMPARE_TARGET, TARGET_REVISION)
              .concat(encode(COMPARE_KEY, row.key()))
              .concat(encode(COMPARE_REVISION, row.revision()));
      ByteString put = put(key, RowBytes.with(row.value(), name, value));
      return leader
          .call(
              TXN,
              encode(TXN_COMPARE, isUnchanged)
                  .concat(encode(TXN_SUCCESS, encode(OPERATION_PUT, put)))
                  .concat(encode(TXN_FAILURE, encode(OPERATION_RANGE, keyOf(key)))))
          .thenCompose(
              answer ->
                  number(answer, TXN_SUCCEEDED) == 1
                      ? CompletableFuture.completedFuture(true)
                      : replace(key, rangeOf(answer), name, value));
    }

    private static ByteString rangeOf(ByteString transaction) {
      return EtcdMessages.bytes(
          field(transaction, TXN_RESPONSES).getLengthDelimitedList().get(0), OPERATION_RANGE);
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      return leader
          .call(RANGE, keyOf("r" + key))
          .thenApply(EtcdRows::pairs)
          .thenApply(rows -> rows.isEmpty() ? Map.of() : RowBytes.decode(rows.get(0).value()));
    }
  }

  /** An update is one put. A read gets the range of the row's keys. */
  private record KeyForField(GrpcConnection leader) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return leader.call(
          TXN,
          ByteString.copyFrom(
              fields.entrySet().stream()
                  .map(field -> put(key + "/" + field.getKey(), field.getValue()))
                  .map(put -> encode(TXN_SUCCESS, encode(OPERATION_PUT, put)))
                  .toList()));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return leader.call(PUT, put(key + "/" + field, value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      ByteString end = ByteString.copyFromUtf8(key + (char) ('/' + 1));
      return leader
          .call(RANGE, keyOf(key + "/").concat(encode(RANGE_END, end)))
          .thenApply(
              range -> {
                Map<String, byte[]> fields = new HashMap<>();
                for (Pair pair : pairs(range)) {
                  fields.put(pair.key().substring(end.size()).toStringUtf8(), pair.value());
                }
                return fields;
              });
    }
  }

  private static ByteString keyOf(String key) {
    return encode(KEY, ByteString.copyFromUtf8(key));
  }

  private static ByteString put(String key, byte[] value) {
    return keyOf(key).concat(encode(PUT_VALUE, ByteString.copyFrom(value)));
  }

  /** Decodes the answer to a range in one pass, as generated code does. */
  private static List<Pair> pairs(ByteString range) {
    try {
      List<Pair> pairs = new ArrayList<>();
      CodedInputStream in = range.newCodedInput();
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == RANGE_PAIRS) {
          int outer = in.pushLimit(in.readRawVarint32());
          pairs.add(pair(in));
          in.popLimit(outer);
        } else {
          in.skipField(tag);
        }
      }
      return pairs;
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  private static Pair pair(CodedInputStream in) throws IOException {
    ByteString key = ByteString.EMPTY;
    long revision = 0;
    byte[] value = {};
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case KEY -> key = in.readBytes();
        case PAIR_REVISION -> revision = in.readInt64();
        case PAIR_VALUE -> value = in.readByteArray();
        default -> in.skipField(tag);
      }
    }
    return new Pair(key, revision, value);
  }
}
