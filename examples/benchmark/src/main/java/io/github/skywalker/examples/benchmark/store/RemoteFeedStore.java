package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.client.Client;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link RemoteStore} with a feed. */
public final class RemoteFeedStore extends RemoteStore implements WatchedStore {
  private final List<String> addresses;

  private RemoteFeedStore(List<String> addresses) throws IOException {
    super(addresses);
    this.addresses = addresses;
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
    StoreNode node = new StoreNode(address, addresses, directory, EmittingMachine::new);
    if (addresses.indexOf(address) == addresses.size() - 1) {
      var _ = node.createGroupOrClose(addresses.size());
    }
    return node;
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
