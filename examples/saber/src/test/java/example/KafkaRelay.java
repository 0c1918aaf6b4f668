package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Copies the events of all groups of a type into a topic, each at least once.
 *
 * <p>The relay is a consumer with the name of the topic. It commits a position only after Kafka has
 * confirmed all events up to it. It begins with the first event of each group; if a group has
 * deleted events, commit a later position before the first start. The nodes need {@code maxClients}
 * and {@code clientsMaySubscribe}. Do not compact the topic, and do not change its number of
 * partitions.
 *
 * <p>The key of a record is the name of its group, so that the events of a group are in one
 * partition. Its value is that of the event. The header {@code key} has the key of the event, and
 * {@code position} a text for {@link FeedPosition#parse}. To process each event once, a reader
 * stores the number of the last position for each group:
 *
 * <ul>
 *   <li>Skip a record with a number up to the stored one, and process the next one.
 *   <li>A higher number means that Kafka has lost or deleted records. Load the state of the group
 *       with {@code GroupFeed.query}, and store the position of the answer.
 *   <li>A record without a value means that the group was deleted. Discard its data and its number,
 *       because a new group with that name begins at 1.
 * </ul>
 *
 * <p>While the relay or Kafka is down, each group holds up to {@code FeedOptions.heldBytes} of
 * events, so watch the lag of the consumer. To end that, call {@code GroupFeed.removeConsumer} for
 * each group. After a failure, the relay exits with 1:
 *
 * <ul>
 *   <li>After {@code FELL_BEHIND} or {@code HISTORY_CHANGED}, load the state of the group into the
 *       readers, and commit the position of that answer. If a restore has lost groups, the relay
 *       ends once, and the readers must discard these groups.
 *   <li>{@code REPLACED} means that a second relay has started for the topic. Restart only one.
 *   <li>If an event is too large for Kafka, raise {@code max.request.size} of the producer and
 *       {@code max.message.bytes} of the topic. An event has up to 2 MiB.
 * </ul>
 */
public final class KafkaRelay implements FeedListener {
  private final Feeds feeds;
  private final Producer<String, byte[]> kafka;
  private final String topic;
  private final CompletableFuture<Void> failed = new CompletableFuture<>();

  /** For each group, completes when Kafka has confirmed all its records. */
  private final Map<String, CompletableFuture<Void>> confirmed = new HashMap<>();

  private KafkaRelay(Feeds feeds, Producer<String, byte[]> kafka, String topic) {
    this.feeds = feeds;
    this.kafka = kafka;
    this.topic = topic;
  }

  /** Takes the nodes, the type, the topic, and a file with the settings of the producer. */
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 4) {
      throw new IllegalArgumentException("Usage: KafkaRelay HOST:PORT,... TYPE TOPIC FILE");
    }
    String topic = arguments[2];
    Properties settings = new Properties();
    settings.load(new StringReader(Files.readString(Path.of(arguments[3]))));
    settings.setProperty("acks", "all");
    settings.setProperty("enable.idempotence", "true");
    settings.setProperty("max.in.flight.requests.per.connection", "1");
    try (var kafka =
            new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
        Client client = Client.connect(arguments[0])) {
      KafkaRelay relay = new KafkaRelay(client.feeds(), kafka, topic);
      var subscription = client.feeds().type(arguments[1]).forConsumer(topic).listen(relay);
      CompletableFuture.anyOf(subscription.ended(), relay.failed).join();
    }
  }

  @Override
  public void onEvent(FeedEvent event) {
    var record = new ProducerRecord<>(topic, event.group(), event.value());
    record.headers().add("key", event.key());
    record.headers().add("position", event.position().toString().getBytes(UTF_8));
    CompletableFuture<Void> stored = new CompletableFuture<>();
    confirmed.merge(event.group(), stored, CompletableFuture::allOf);
    var _ =
        kafka.send(
            record,
            (place, failure) -> {
              if (failure == null) {
                stored.complete(null);
              } else if (failed.completeExceptionally(failure)) {
                kafka.close(Duration.ZERO); // No later record may follow the missing one.
              }
            });
  }

  /** Does not wait for Kafka, so that the records of all groups share its batches. */
  @Override
  public void onProgress(String group, FeedPosition position) {
    CompletableFuture<Void> records = confirmed.get(group);
    if (records != null) {
      var _ =
          records
              .thenCompose(stored -> feeds.group(group).commit(topic, position))
              .exceptionally(failure -> { // The next commit covers this one.
                System.err.println("Cannot commit " + group + ": " + failure.getMessage());
                return null;
              });
    }
  }

  /** Waits for Kafka, because the cluster tells a deletion only until this call has returned. */
  @Override
  public void onDeleted(String group) throws Exception {
    confirmed.remove(group);
    kafka.send(new ProducerRecord<>(topic, group, null)).get();
  }
}
