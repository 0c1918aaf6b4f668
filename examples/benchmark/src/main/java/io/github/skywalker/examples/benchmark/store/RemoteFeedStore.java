package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link RemoteStore} with a feed, and with a second group that sends messages to it. */
public final class RemoteFeedStore extends RemoteStore implements WatchedStore {
  private final List<String> addresses;
  private final RemoteGroup relay;

  private RemoteFeedStore(List<String> addresses) throws IOException {
    super(addresses);
    this.addresses = addresses;
    this.relay = client.group(RelayMachine.GROUP);
  }

  public static void main(String[] arguments) throws IOException {
    StoreWorker.serve(
        (directory, servers) ->
            new RemoteFeedStore(
                StoreWorker.startServers(RemoteFeedStore.class, directory, servers)),
        RemoteFeedStore::startServer,
        List.of(arguments),
        System.out);
  }

  private static Closeable startServer(String address, List<String> addresses, Path directory)
      throws IOException {
    StoreNode node =
        new StoreNode(
            address,
            addresses,
            directory,
            Map.of(StoreNode.GROUP, EmittingMachine::new, RelayMachine.GROUP, RelayMachine::new));
    if (addresses.indexOf(address) == addresses.size() - 1) {
      for (String name : List.of(StoreNode.GROUP, RelayMachine.GROUP)) {
        var _ = node.createGroupOrClose(name, addresses.size());
      }
    }
    return node;
  }

  /** Makes the second group send a put. The result is false if its backlog is full. */
  CompletableFuture<Boolean> relay(Put put) {
    return relay
        .propose(StoreMachine.CODECS.command(List.of(put)))
        .thenApply(StoreMachine.CODECS::result)
        .thenApply(result -> result.length > 0);
  }

  /** Returns the number of messages that were executed and answered. */
  long relayed() throws IOException {
    return RelayMachine.count(
        Waiting.result(
            "The count of the replies",
            relay
                .query(
                    StoreMachine.CODECS.query(RelayMachine.EXECUTED), ReadConsistency.LINEARIZABLE)
                .thenApply(StoreMachine.CODECS::result)));
  }

  @Override
  public Watches connect() throws IOException {
    return new ClientWatches(Client.connect(addresses.toArray(String[]::new)), new ArrayList<>());
  }

  private record ClientWatches(Client client, List<FeedSubscription> subscriptions)
      implements Watches {
    @Override
    public CompletableFuture<?> add(Consumer<Put> subscriber, Consumer<Throwable> onFailure) {
      FeedSubscription subscription =
          client
              .feeds()
              .group(StoreNode.GROUP)
              .listen(event -> subscriber.accept(new Put(event.key(), event.value())));
      subscriptions.add(subscription);
      var _ =
          subscription
              .ended()
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  onFailure.accept(failure);
                }
              });
      return subscription.started();
    }

    @Override
    public void close() {
      subscriptions.forEach(FeedSubscription::close);
      client.close();
    }
  }
}
