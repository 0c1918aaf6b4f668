package io.github.skywalker.spring;

import io.github.skywalker.api.ControlResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the groups and shards of the properties. A node may start long before the others, so each
 * creation is repeated in the background until it succeeds. Thread: any.
 */
final class GroupCreator implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupCreator.class);

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private final CompletableFuture<Void> created = new CompletableFuture<>();

  /** The groups that are not created yet, each with the reason. */
  private final Map<String, String> missing = new ConcurrentSkipListMap<>();

  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final Startup startup = new Startup();
  private volatile boolean isClosed;

  private GroupCreator() {}

  /** Begins the creations, which are given by the names of their groups or shards. */
  static GroupCreator start(SortedMap<String, Supplier<CompletableFuture<?>>> creations) {
    GroupCreator creator = new GroupCreator();
    creations
        .keySet()
        .forEach(name -> creator.missing.put(name, "the catalog has not answered yet"));
    creations.forEach(creator::create);
    return creator;
  }

  private void create(String name, Supplier<CompletableFuture<?>> creation) {
    if (isClosed) {
      return;
    }
    var _ =
        creation
            .get()
            .whenComplete((_, failure) -> {
              if (failure != null) {
                failed(name, failure.getCause() != null ? failure.getCause() : failure);
                AFTER_PAUSE.execute(() -> create(name, creation));
                return;
              }
              missing.remove(name);
              if (missing.isEmpty()) {
                created.complete(null);
              }
            });
  }

  private void failed(String name, Throwable failure) {
    String reason = ControlResult.ofFailure(failure).detail();
    boolean isNew = !reason.equals(missing.put(name, reason));
    if (isClosed) {
      return;
    }
    if (startup.isRecent()) {
      if (isNew) {
        log.info("The group {} is not created yet: {}", name, reason);
      }
    } else if (warned.add(name) || isNew) {
      log.warn("The group {} cannot be created yet: {}", name, reason);
    }
  }

  /** Completes when all groups exist. */
  CompletableFuture<Void> created() {
    return created;
  }

  /** Describes the groups that are not created yet. */
  List<String> problems() {
    return missing.entrySet().stream()
        .map(each -> "the group " + each.getKey() + " is not created: " + each.getValue())
        .toList();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
