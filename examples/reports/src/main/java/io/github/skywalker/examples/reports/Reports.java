package io.github.skywalker.examples.reports;

import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import java.time.Duration;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10s")
public class Reports {
  final RestClient store = RestClient.create(System.getProperty("store", "http://localhost:8080"));
  @Autowired Coordination coordination;

  @Scheduled(fixedDelay = 500)
  @SchedulerLock(name = "report") // Runs in one process at a time.
  public void report() {
    store.post().uri("/report").retrieve().toBodilessEntity();
  }

  @Scheduled(fixedDelay = 500)
  public void updateStock() throws Exception {
    try (Hold lock = coordination.lock("stock", Duration.ofSeconds(5))) {
      store.put().uri("/stock?token={token}", lock.token()).retrieve().toBodilessEntity();
      coordination.map().put("stock/last-token", Long.toString(lock.token())).join();
    }
  }

  public static void main(String[] args) {
    SpringApplication.run(Reports.class, args);
  }
}
