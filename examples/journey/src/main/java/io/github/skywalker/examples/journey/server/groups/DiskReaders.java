package io.github.skywalker.examples.journey.server.groups;

import com.google.common.collect.MapMaker;
import io.github.skywalker.examples.journey.store.Database;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads for the reads that have to wait for the disk or for a busy database, so that the
 * event loops never do. Each database has one thread while it has such reads, so there is nothing
 * to close. Thread: any.
 */
public final class DiskReaders {
  private static final long IDLE_SECONDS = 10;

  private final ThreadFactory factory = new DefaultThreadFactory("journey-reader", true);
  private final Map<Database, ThreadPoolExecutor> threads = new MapMaker().weakKeys().makeMap();

  ThreadPoolExecutor threadOf(Database database) {
    return threads.computeIfAbsent(
        database,
        first ->
            new ThreadPoolExecutor(
                0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory));
  }
}
