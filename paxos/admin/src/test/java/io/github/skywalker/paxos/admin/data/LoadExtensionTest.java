package io.github.skywalker.paxos.admin.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.github.skywalker.api.MachineTypes.Label;
import io.github.skywalker.api.RequestListener.Served;
import io.github.skywalker.paxos.admin.data.Busiest.Subject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoadExtensionTest {
  private long nanos = Long.MAX_VALUE - 5; // The clock may overflow.
  private final LoadExtension load = new LoadExtension(() -> nanos);

  private void serve(String key, long time) {
    Optional<Label> label = Optional.of(new Label("Put", Optional.of(key)));
    load.served(new Served("shop/shard-0-of-2", false, label, 1, 0, time));
  }

  private List<JsonObject> top(String list, String figure) {
    return Json.objects(load.answer(Json.of("by", figure)), list);
  }

  @Test
  void aBusyKeyIsFoundAmongManyEvenIfItBeginsLate() {
    for (int i = 0; i < 50_000; i++) {
      serve("early-" + i % 600, 1000);
    }
    for (int i = 0; i < 100_000; i++) {
      serve(i % 100 == 0 ? "frequent" : "once-" + i, 1000);
      if (i == 5000) {
        serve("slow", 50_000_000);
      }
    }
    JsonObject first = top("keys", "rate").getFirst();
    assertEquals("frequent", Json.text(first, "name"));
    int counted = first.get("requests").getAsInt(); // It lacks those before the last eviction.
    assertTrue(counted > 990 && counted <= 1000, first::toString);
    assertEquals("slow", Json.text(top("keys", "millis").getFirst(), "name"));
    assertEquals(150_001, top("commands", "rate").getFirst().get("requests").getAsInt());
  }

  @Test
  void theNumberOfSubjectsIsBounded() {
    Busiest busiest = new Busiest();
    for (int i = 0; i < 10 * Busiest.MAX_SUBJECTS; i++) {
      busiest.of(new Subject("", "key-" + i, "")).add(1 + i % 3, 0, 0, 0);
      assertTrue(busiest.loads.size() <= Busiest.MAX_SUBJECTS);
    }
  }

  @Test
  void theRateIsThatOfTheLastMinute() {
    for (int second = 0; second < 205; second++) {
      for (int i = 0; i < 7; i++) {
        serve(second < 100 ? "old" : "new", 1);
      }
      nanos += TimeUnit.SECONDS.toNanos(1);
    }
    assertEquals(
        List.of("new 7.0"),
        top("keys", "rate").stream()
            .map(row -> Json.text(row, "name") + " " + row.get("rate"))
            .toList());
    nanos += TimeUnit.MINUTES.toNanos(1);
    assertEquals(List.of(), top("groups", "rate"));
  }
}
