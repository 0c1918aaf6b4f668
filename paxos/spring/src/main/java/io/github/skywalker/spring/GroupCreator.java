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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the groups of the properties. A node may start long before the others, so each creation
 * is repeated in the background until it succeeds. Thread: any.
 */
final class GroupCreator implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupCreator.class);

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private final Groups groups;
  private final int replicas;
  private final CompletableFuture<Void> created = new CompletableFuture<>();

  /** The groups that are not created yet, each with the reason. */
  private final Map<String, String> missing = new ConcurrentSkipListMap<>();

  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final Startup startup = new Startup();
  private volatile boolean isClosed;

  private GroupCreator(Groups groups, int replicas) {
    this.groups = groups;
    this.replicas = replicas;
  }

  /** Begins to create groups, which are given with their types. */
  static GroupCreator start(Groups groups, SortedMap<String, String> types, int replicas) {
    GroupCreator creator = new GroupCreator(groups, replicas);
    types.keySet().forEach(name -> creator.missing.put(name, "the catalog has not answered yet"));
    types.forEach(creator::create);
    return creator;
  }

  private void create(String name, String type) {
    if (isClosed) {
      return;
    }
    var _ =
        groups
            .group(name)
            .create(type, replicas)
            .whenComplete((id, failure) -> {
              if (failure != null) {
                failed(name, failure.getCause() != null ? failure.getCause() : failure);
                AFTER_PAUSE.execute(() -> create(name, type));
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
