package io.github.skywalker.examples.saber.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.KafkaRelay;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the relay of the manual as a process, between a managed node and a broker of Kafka. */
@Tag("real-time")
final class KafkaRelayTest {
  private static final int PATIENCE_SECONDS = 120;
  private static final String TOPIC = "changes";

  @TempDir Path directory;

  private final String address = "127.0.0.1:" + FreePorts.find();
  private final int brokerPort = FreePorts.find();
  private final Map<String, Object> kafka = Map.of("bootstrap.servers", "127.0.0.1:" + brokerPort);
  private final ServiceProcesses relay = new ServiceProcesses(id -> directory.resolve("relay.log"));
  private final Map<String, List<String>> emitted = new HashMap<>();

  /** Emits each command. */
  private static final class Echo implements StateMachine {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Object execute(Execution command) {
      command.effects().emit("echo".getBytes(UTF_8), command.copyValue());
      return new byte[0];
    }
  }

  @Test
  @Tag("extended")
  void theTopicHasNoGapAfterKillsAndARefusedRecord() throws Exception {
    try (ProcessCluster saber = ProcessCluster.saber(directory, 1, KafkaTest.JAVA_OPTIONS, "")) {
      KafkaServer broker = KafkaTest.newBroker(0, brokerPort, saber, directory);
      try (Node node = startNode();
          relay) {
        broker.startup();
        try (Admin admin = Admin.create(kafka)) {
          admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
        }
        create(node, "north");
        killUnderLoad(node, "south");
        killUnderLoad(node, "west");
        failAtALargeRecord(node);
        node.control().catalog().deleteGroup("south").join();
        create(node, "south");
        emit(node, "south", "of the new group");

        startRelay("");
        for (String group : emitted.keySet()) {
          await("the last commit").until(() -> committed(node, group) == emitted.get(group).size());
        }
        assertEquals(emitted, readTopic());
      } finally {
        broker.shutdown();
        broker.awaitShutdown();
      }
    }
  }

  /** The producer lingers, so the relay nearly always has events that Kafka lacks. */
  private void killUnderLoad(Node node, String newGroup) throws Exception {
    startRelay("linger.ms=300");
    emitUntilCommitted(node, "north");
    create(node, newGroup);
    emitUntilCommitted(node, newGroup);
    relay.kill(1).get();
  }

  private void emitUntilCommitted(Node node, String group) {
    int before = emitted.get(group).size();
    await("a commit of " + group)
        .until(() -> {
          emitted.forEach((name, events) -> emit(node, name, name + " " + events.size()));
          return committed(node, group) > before;
        });
  }

  private void failAtALargeRecord(Node node) throws Exception {
    int before = emitted.get("north").size();
    emit(node, "north", "large".repeat(1000));
    emit(node, "north", "small");
    startRelay("max.request.size=2000");
    assertTrue(relay.process(1).waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS), relay::logs);
    assertEquals(1, relay.process(1).exitValue());
    assertTrue(relay.log(1).contains("RecordTooLargeException"), relay::logs);
    assertTrue(committed(node, "north") <= before);
  }

  /** Reads all records, and takes only the next event of each group, as the page describes. */
  private Map<String, List<String>> readTopic() {
    Map<String, List<String>> taken = new HashMap<>();
    try (var reader =
        new KafkaConsumer<>(kafka, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
      reader.assign(partitions);
      reader.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
      await("the end of the topic")
          .until(() -> {
            reader
                .poll(Duration.ofMillis(100))
                .forEach(record ->
                    take(record, taken.computeIfAbsent(record.key(), key -> new ArrayList<>())));
            return partitions.stream().allMatch(part -> reader.position(part) >= ends.get(part));
          });
    }
    return taken;
  }

  private static void take(ConsumerRecord<String, String> record, List<String> events) {
    if (record.value() == null) {
      events.clear();
      return;
    }
    assertEquals("echo", new String(record.headers().lastHeader("key").value(), UTF_8));
    String position = new String(record.headers().lastHeader("position").value(), UTF_8);
    long number = FeedPosition.parse(position).number();
    assertTrue(number <= events.size() + 1L, () -> "a gap before " + position);
    if (number == events.size() + 1L) {
      events.add(record.value());
    }
  }

  private ConditionFactory await(String what) {
    return Await.slowly(PATIENCE_SECONDS, what)
        .failFast(() -> assertTrue(relay.process(1).isAlive(), relay::logs));
  }

  private Node startNode() throws IOException {
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .zone("a")
            .join(address)
            .groupType("echo", group -> group.machine(new Echo()))
            .maxClients(10)
            .clientsMaySubscribe(true)
            .build();
    return PaxosNode.start(
        NodeOptions.builder().dataDirectory(directory.resolve("source")).managed(managed).build());
  }

  private void startRelay(String setting) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("producer.properties"),
            "bootstrap.servers=127.0.0.1:" + brokerPort + "\n" + setting);
    relay.start(1, Jvm.of(KafkaRelay.class, address, "echo", TOPIC, file));
  }

  private void create(Node node, String group) {
    node.control().catalog().createGroup(group, "echo", 1).join();
    emitted.put(group, new ArrayList<>());
    emit(node, group, "first");
  }

  private void emit(Node node, String group, String value) {
    int id = node.control().catalog().findGroup(group).join();
    assertEquals(Status.OK, node.propose(id, value.getBytes(UTF_8)).join().status());
    emitted.get(group).add(value);
  }

  private static long committed(Node node, String group) {
    var consumers = node.feeds().group(group).status().join().consumers();
    return consumers.getOrDefault(TOPIC, FeedPosition.START).number();
  }
}
