package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeExtension;
import io.github.skywalker.api.RequestListener;
import io.github.skywalker.paxos.admin.data.Busiest.Subject;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Keeps the busiest groups, keys and types of requests of one node, for {@link TopOperation}. It
 * has at most six periods of ten seconds, each with three {@link Busiest}. Thread: any.
 */
public final class LoadExtension implements NodeExtension, RequestListener {
  static final String NAME = "load";

  /** The type of the requests of a machine without records. */
  private static final String UNKNOWN = "(bytes)";

  private static final long PERIOD_NANOS = 10_000_000_000L;
  private static final int PERIODS = 6;

  /** The most rows of each list in an answer. */
  private static final int MAX_ROWS = 256;

  private record Period(long number, Busiest groups, Busiest keys, Busiest commands) {}

  private final LongSupplier clock;
  private final long start;

  /** The oldest one first. Guarded by this object. */
  private final Deque<Period> periods = new ArrayDeque<>();

  /** Creates the extension of one node. */
  public LoadExtension() {
    this(System::nanoTime);
  }

  LoadExtension(LongSupplier clock) {
    this.clock = clock;
    this.start = clock.getAsLong();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void served(Served served) {
    String group = served.group();
    if (group.equals("(catalog)")) {
      return;
    }
    int shard = group.indexOf("/shard-");
    String service = shard < 0 ? group : group.substring(0, shard);
    String type = served.label().map(MachineTypes.Label::type).orElse(UNKNOWN);
    String key = served.label().flatMap(MachineTypes.Label::key).orElse(null);
    synchronized (this) {
      Period period = present();
      add(period.groups.of(new Subject(service, group, "")), served);
      add(
          period.commands.of(new Subject(service, type, served.isQuery() ? "query" : "command")),
          served);
      if (key != null) {
        add(period.keys.of(new Subject(service, key, group)), served);
      }
    }
  }

  private static void add(Load load, Served served) {
    load.add(served.count(), served.refused(), served.nanos(), served.nanos() / served.count());
  }

  /** Returns the present period, and drops those before the last minute. */
  private Period present() {
    long number = (clock.getAsLong() - start) / PERIOD_NANOS;
    if (periods.isEmpty() || periods.getLast().number != number) {
      periods.removeIf(old -> old.number <= number - PERIODS);
      periods.add(new Period(number, new Busiest(), new Busiest(), new Busiest()));
    }
    return periods.getLast();
  }

  @Override
  public CompletableFuture<byte[]> answer(Node node, byte[] request) {
    return CompletableFuture.supplyAsync(
        () -> Json.bytesOf(answer(Json.parse(request))), Thread::startVirtualThread);
  }

  /** Returns the lists for the {@code service} of a request, or for all, ordered {@code by}. */
  JsonObject answer(JsonObject request) {
    JsonObject answer = new JsonObject();
    double seconds;
    synchronized (this) {
      long first = Math.max(0, present().number - PERIODS + 1);
      seconds = Math.max(1, (clock.getAsLong() - start - first * PERIOD_NANOS) / 1e9);
    }
    answer.addProperty("seconds", seconds);
    answer.add("groups", list(Period::groups, request, seconds));
    answer.add("keys", list(Period::keys, request, seconds));
    answer.add("commands", list(Period::commands, request, seconds));
    return answer;
  }

  private JsonArray list(Function<Period, Busiest> which, JsonObject request, double seconds) {
    String service = Json.text(request, "service");
    Map<Subject, Load> sums = new HashMap<>();
    List<Period> all;
    synchronized (this) {
      all = List.copyOf(periods);
    }
    for (Period period : all) {
      synchronized (this) { // One period at a time, because the machines wait meanwhile.
        which
            .apply(period)
            .loads
            .forEach((subject, load) -> {
              if (service.isEmpty() || service.equals(subject.service())) {
                sums.computeIfAbsent(subject, _ -> new Load()).add(load);
              }
            });
      }
    }
    JsonArray rows = new JsonArray();
    sums.entrySet().stream()
        .map(each -> json(each.getKey(), each.getValue(), seconds))
        .sorted(order(Json.text(request, "by")))
        .limit(MAX_ROWS)
        .forEach(rows::add);
    return rows;
  }

  /** Returns the descending order of a figure, and then that of the names. */
  static Comparator<JsonObject> order(String figure) {
    return Comparator.<JsonObject>comparingDouble(row -> -row.get(figure).getAsDouble())
        .thenComparingDouble(row -> -row.get("rate").getAsDouble())
        .thenComparing(row -> Json.text(row, "name"));
  }

  private static JsonObject json(Subject subject, Load load, double seconds) {
    JsonObject row = Json.of("name", subject.name());
    row.addProperty("service", subject.service());
    row.addProperty("detail", subject.detail());
    row.addProperty("requests", load.requests);
    row.addProperty("refused", load.refused);
    row.addProperty("rate", load.requests / seconds);
    row.addProperty("millis", load.nanos / 1e6);
    row.addProperty("longestMillis", load.longestNanos / 1e6);
    return row;
  }
}
