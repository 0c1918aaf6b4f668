package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs BullMQ, RQ, Celery, Sidekiq and Spring Session on the default cluster, and kills the master.
 * The producers use the master until it is killed, and then the server of the workers.
 */
@Tag("extended")
@Tag("real-time")
class ApplicationsTest {
  private static final String PYTHON = "/usr/bin/python3";

  @TempDir Path directory;
  private final Closer closer = Closer.create();
  private final List<Submitter> submitters = new ArrayList<>();
  private final List<JobQueue> queues = new ArrayList<>();
  private int master;
  private int survivor;

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  @Test
  @Timeout(600)
  void noAcknowledgedJobOrSessionIsLostWhenTheMasterIsKilled() throws Exception {
    RunningCluster cluster = new RunningCluster(directory, "-XX:TieredStopAtLevel=1", List.of());
    closer.register(cluster::close);
    master = cluster.awaitMasters("").get(0);
    survivor = cluster.ports().get(cluster.ports().get(0) == master ? 1 : 0);

    startQueue("BullMQ", "node", "bullmq.js");
    startQueue("RQ", PYTHON, "rq_jobs.py");
    startQueue("Celery", PYTHON, "celery_jobs.py");
    startQueue("Sidekiq", "ruby", "sidekiq_jobs.rb");
    startSessions("Spring Session", SpringSessions.Plain.class);
    SpringSessions indexed = startSessions("Spring Session, indexed", SpringSessions.Indexed.class);
    for (Submitter submitter : submitters) {
      submitter.awaitProgress(10);
      assertEquals(0, submitter.failures(), submitter::toString);
    }

    cluster.moveMastersTo(master); // A master hands over if the load makes it slow.
    cluster.kill(master);
    submitters.forEach(Submitter::awaitFailure);
    submitters.forEach(submitter -> submitter.awaitProgress(10));
    indexed.awaitEvents();
    for (Submitter submitter : submitters) {
      submitter.finish();
      System.out.println(submitter);
    }
    queues.forEach(queue -> assertEquals(List.of(), queue.complaints()));
  }

  private void startQueue(String name, String interpreter, String program) throws Exception {
    JobQueue queue = new JobQueue(interpreter, program, survivor, Map.of());
    closer.register(queue::close);
    queues.add(queue);
    submitTo(name, queue);
  }

  private SpringSessions startSessions(String name, Class<?> configuration) {
    SpringSessions sessions = new SpringSessions(configuration, master, survivor);
    closer.register(sessions::close);
    submitTo(name, sessions);
    return sessions;
  }

  private void submitTo(String name, Submitter.Library library) {
    Submitter submitter = new Submitter(name, library, master, survivor);
    closer.register(submitter::close);
    submitters.add(submitter);
  }
}
