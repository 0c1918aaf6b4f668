package typical;

import static java.nio.file.StandardOpenOption.APPEND;

import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Runs one job for each order of the test. An order is a file with the kind of protection and the
 * name of the job. A job notes its steps in a file with its name, and lasts until the test ends it.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("skywalker.join")
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
class Jobs {
  @Component
  static class Exclusive {
    @SchedulerLock(name = "nightly")
    public void run(Callable<?> job) throws Exception {
      job.call();
    }
  }

  private final Map<String, Candidacy> candidacies = new ConcurrentHashMap<>();
  private final Set<String> begun = ConcurrentHashMap.newKeySet();

  @Autowired Coordination coordination;
  @Autowired Exclusive exclusive;
  @Autowired JdbcTemplate database;

  @Value("${worker}")
  String worker;

  @Scheduled(cron = "* * * * * *")
  void poll() throws Exception {
    Path order = Path.of("order-" + worker);
    String[] words = (Files.exists(order) ? Files.readString(order) : "").split(" ", -1);
    if (words.length < 2 || begun.contains(words[1])) {
      return;
    }
    String name = words[1];
    switch (words[0]) {
      case "election" -> {
        if (candidacies.computeIfAbsent(name, coordination::campaign).leadership().isPresent()) {
          work(name);
        }
      }
      case "lock" -> {
        try (Hold hold = coordination.tryLock(name).orElse(null)) {
          if (hold != null) {
            work(name);
          }
        }
      }
      case "shedlock" -> exclusive.run(() -> work(name));
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  private boolean work(String name) throws Exception {
    if (!begun.add(name)) {
      return false;
    }
    Files.writeString(Path.of(name), worker + " begins\n", APPEND);
    while (!Files.exists(Path.of(name + ".end"))) {
      Thread.sleep(20);
    }
    database.execute("select 1");
    coordination.map().put(name, worker).join();
    Files.writeString(Path.of(name), worker + " ends\n", APPEND);
    return true;
  }
}
