package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.util.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the Java blocks of the manual, in the context of the {@link ReleasedManual}. {@code
 * ManualTest} of the queue runs the pages that are missing here.
 */
class ManualFragmentsTest {

  private static final List<String> PAGES =
      List.of(
          "first-service records tables shards migrations state-on-disk feed coordination spring managed machines move static"
              .concat(" production security metrics data deploy cluster repair faulty-machine")
              .split(" "));

  /** A text in a fragment, the supertypes of its class, and the body. Others are statements. */
  private static final String FRAMES =
      """
      static final Service SERVICE = Service.of(Add.class, A | | $
      withKey("item")             | extends Stock | $
      record Changed              | | $
      shop.call(new Stock.Reserve | | void run(ServiceGroup shop) { $ }
      orders.index(               | extends Stock | $
      record Reserve              | extends Stock | $
      record Owner                | extends Stock | $
      void announce               | extends Stock | record Changed(String item, long available) {} RecordCodec<Changed> EVENTS; $
      EVENTS.decode               | | void run(RecordCodec<String> EVENTS) { $ }
      onError                     | implements FeedListener | $
      public int version()        | implements StateMachine | long count; $
      return Optional.of(() -> held | implements StateMachine | Long count; $
      return DISK_FULL            | | byte[] run() { $ return null; }
      policy.withMessages         | | void run(ClientPolicy policy) { $ }
      Observations.serve          | | void run(io.micrometer.observation.ObservationRegistry registry, Service SERVICE) { $ }
      public byte[] execute       | implements StateMachine | long balance; $
      scheduleWithFixedDelay      | | void run(ScheduledExecutorService scheduler, Candidacy candidacy) { $ }
      @Scheduled                  | | static class Reports { Candidacy candidacy; $ }
      @Bean                       | | $
      static CompletableFuture    | | $
      static void load            | | $
      .groupType("counter"        | | Object options = ManagedOptions.builder() $;
      captureStream               | implements StateMachine, StreamCheckpoint | long count; $
      usesTime                    | implements StateMachine | TreeMap<Instant, String> expiries; $
      Reply.TRY_LATER             | | Reply run() { $ return null; }
      .self(self)                 | | void run(List<Member> founders) { $ }
      """;

  private static final String READERS_CODE =
      """
      class Counting implements StateMachine { public Object execute(Execution command) { return null; } }
      class Counter extends Counting {}
      """;

  @TempDir Path directory;

  @Test
  void allBlocksCompile() throws IOException {
    Map<String, String> sources = new TreeMap<>();
    sources.put(
        "Context",
        ReleasedManual.context()
                .replace("class Context {", "class Context { static Path certificates;")
            + READERS_CODE);
    for (String page : PAGES) {
      String text = Files.readString(Builds.ROOT.resolve("api/docs/" + page + ".md"));
      for (MatchResult block : ReleasedManual.BLOCK.matcher(text).results().toList()) {
        String code = block.group(1);
        String name =
            page.replace('-', '_') + "_" + text.substring(0, block.start(1)).lines().count();
        sources.put(
            name,
            code.startsWith("package ")
                ? code
                : ReleasedManual.header()
                    + "import java.util.concurrent.*;"
                    + ReleasedManual.framed(
                        name, code, frameOf(code).orElse(ReleasedManual.STATEMENTS)));
      }
    }

    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", Jvm.CLASS_PATH, "-d", directory.toString()));
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = directory.resolve(source.getKey() + ".java");
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    assertEquals(0, status, errors.toString(UTF_8));
  }

  private static Optional<List<String>> frameOf(String code) {
    return FRAMES
        .lines()
        .map(row -> List.of(row.split(" *\\| *", -1)))
        .filter(frame -> code.contains(frame.getFirst()))
        .findFirst();
  }
}
