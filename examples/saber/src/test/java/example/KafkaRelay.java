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

/** Copies the events of all groups of a type into a topic. */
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
