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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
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
  private final Map<String, List<Future<?>>> unconfirmed = new HashMap<>();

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
    try (var kafka =
            new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
        Client client = Client.connect(arguments[0])) {
      KafkaRelay relay = new KafkaRelay(client.feeds(), kafka, topic);
      client.feeds().type(arguments[1]).forConsumer(topic).listen(relay).ended().join();
    }
  }

  @Override
  public void onEvent(FeedEvent event) {
    var record = new ProducerRecord<>(topic, event.group(), event.value());
    record.headers().add("key", event.key());
    record.headers().add("position", event.position().toString().getBytes(UTF_8));
    unconfirmed.computeIfAbsent(event.group(), group -> new ArrayList<>()).add(kafka.send(record));
  }

  @Override
  public void onProgress(String group, FeedPosition position) throws Exception {
    List<Future<?>> records = unconfirmed.remove(group);
    if (records == null) {
      return;
    }
    for (Future<?> record : records) {
      record.get(); // A failure ends the relay before the commit.
    }
    // A group without a majority must not delay the others, and the next commit covers this one.
    var unused =
        feeds
            .group(group)
            .commit(topic, position)
            .exceptionally(
                failure -> {
                  System.err.println("Cannot commit " + group + ": " + failure.getMessage());
                  return null;
                });
  }
}
