package io.github.skywalker.examples.benchmark;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.github.skywalker.examples.benchmark.store.Put;
import io.github.skywalker.examples.benchmark.store.WatchedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Watches of all keys of etcd on one connection. Each has a stream of its own. */
record EtcdWatches(GrpcConnection connection) implements WatchedStore.Watches {
  // The numbers of fields in the messages of etcd's API.
  private static final int REQUEST_CREATE = 1;
  private static final int KEY = 1;
  private static final int RANGE_END = 2;
  private static final int RESPONSE_CREATED = 3;
  private static final int RESPONSE_CANCELED = 4;
  private static final int RESPONSE_EVENTS = 11;
  private static final int EVENT_ROW = 2;
  private static final int ROW_VALUE = 5;

  @Override
  public CompletableFuture<?> add(Consumer<Put> subscriber, Consumer<Throwable> onFailure) {
    ByteString unlimited = ByteString.copyFrom(new byte[1]);
    ByteString request =
        EtcdMessages.encode(
            REQUEST_CREATE,
            EtcdMessages.encode(KEY, unlimited).concat(EtcdMessages.encode(RANGE_END, unlimited)));
    CompletableFuture<Void> started = new CompletableFuture<>();
    var _ =
        connection.stream(
                "/etcdserverpb.Watch/Watch",
                request,
                response -> read(response, started, subscriber))
            .whenComplete(
                (done, failure) -> {
                  Throwable cause =
                      failure == null ? new IOException("etcd has ended a watch") : failure;
                  started.completeExceptionally(cause);
                  onFailure.accept(cause);
                });
    return started;
  }

  /**
   * Copies only keys and values, so that the client takes little processor time from the servers.
   */
  private static void read(
      ByteString response, CompletableFuture<Void> started, Consumer<Put> subscriber) {
    CodedInputStream in = response.newCodedInput();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case RESPONSE_EVENTS -> subscriber.accept(readEvent(in));
          case RESPONSE_CANCELED -> throw new IOException("etcd has cancelled a watch");
          case RESPONSE_CREATED -> {
            in.skipField(tag);
            started.complete(null);
          }
          default -> in.skipField(tag);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static Put readEvent(CodedInputStream in) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    skipTo(in, EVENT_ROW).readRawVarint32();
    Put put = new Put(skipTo(in, KEY).readByteArray(), skipTo(in, ROW_VALUE).readByteArray());
    in.skipRawBytes(in.getBytesUntilLimit());
    in.popLimit(outer);
    return put;
  }

  private static CodedInputStream skipTo(CodedInputStream in, int field) throws IOException {
    for (int tag = in.readTag(); WireFormat.getTagFieldNumber(tag) != field; tag = in.readTag()) {
      in.skipField(tag);
    }
    return in;
  }

  @Override
  public void close() {
    connection.close();
  }
}
