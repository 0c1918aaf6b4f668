package io.github.skywalker.testkit;

import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a service in a unit test, with one machine for each shard, and without a cluster, threads or
 * files. The time passes and the messages travel only when the test says so.
 *
 * <pre>{@code
 * ServiceHarness bank = ServiceHarness.shards("bank", 4, Bank.SERVICE, Bank::new);
 * bank.call(new Transfer("Ann", "Bob", 30));
 * bank.deliver();
 * bank.advance(Duration.ofDays(1));
 * assertEquals(30, bank.query(new Balance("Bob")));
 * }</pre>
 *
 * <p>The time begins at 2030-01-01T00:00:00Z, and the groups have the version of their machines. An
 * exception of a machine is passed on. A command, query, message or timer that uses another key
 * throws an {@link AssertionError}. Needs the artifact {@code skywalker-records}. Not thread-safe.
 */
public final class ServiceHarness implements ServiceState {
  private final HarnessGroups all;
  private final List<HarnessGroups.Group> groups;
  private final ServiceMachines machines;

  private ServiceHarness(HarnessGroups all, Service service, List<HarnessGroups.Group> groups) {
    this.all = all;
    this.groups = groups;
    this.machines =
        new ServiceMachines(service, groups.stream().map(each -> each.machine).toList());
  }

  /** Runs a service in a single group with a name. */
  public static ServiceHarness group(
      String name, Service service, Supplier<? extends StateMachine> machine) {
    return add(new HarnessGroups(), name, List.of(name), service, machine);
  }

  /** Runs a service in shards. */
  public static ServiceHarness shards(
      String name, int count, Service service, Supplier<? extends StateMachine> machine) {
    return add(new HarnessGroups(), name, new Shard(name, 0, count).allGroups(), service, machine);
  }

  /** Like {@link #group}, for a further service. Both share their time and their messages. */
  public ServiceHarness addGroup(
      String name, Service service, Supplier<? extends StateMachine> machine) {
    return add(all, name, List.of(name), service, machine);
  }

  /** Like {@link #shards}, for a further service. Both share their time and their messages. */
  public ServiceHarness addShards(
      String name, int count, Service service, Supplier<? extends StateMachine> machine) {
    return add(all, name, new Shard(name, 0, count).allGroups(), service, machine);
  }

  private static ServiceHarness add(
      HarnessGroups all,
      String name,
      List<String> groups,
      Service service,
      Supplier<? extends StateMachine> machine) {
    return new ServiceHarness(all, service, all.add(name, groups, machine));
  }

  /**
   * Executes a command in the shard of its key, or in the only group.
   *
   * @throws RefusedException if the machine refuses the command
   * @throws IllegalArgumentException if there are several shards, and the command has no key
   */
  public <R extends @Nullable Object> R call(Command<R> command) {
    return call(groups.get(machines.indexOf(machines.service().keyOf(command), command)), command);
  }

  /** Executes a command without a key in each shard, and returns the results by their indexes. */
  public <R extends @Nullable Object> List<R> callAll(Command<R> command) {
    return groups.stream().map(group -> call(group, command)).toList();
  }

  private <R extends @Nullable Object> R call(HarnessGroups.Group group, Command<R> command) {
    Service service = machines.service();
    if (group.propose(service.codecs().command(command)) instanceof byte[] output) {
      return service.resultOf(command, output);
    }
    throw new IllegalStateException("The machine does not use the codecs of the service");
  }

  @Override
  public <R extends @Nullable Object> R query(Query<R> query) {
    return machines.query(query);
  }

  @Override
  public <R> List<R> queryAll(Query<R> query) {
    return machines.queryAll(query);
  }

  /** Returns the time of the groups. */
  public Instant now() {
    return all.now();
  }

  /**
   * Lets time pass. Each timer fires at its own time, and so does each step of the library's work
   * on tables. No message is delivered.
   *
   * @throws IllegalArgumentException if the time is negative
   */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("The time cannot go back; got " + time);
    }
    all.advanceTo(all.now().plus(time));
  }

  /**
   * Delivers messages and replies in the order in which they were sent, until none waits. A message
   * to an unknown name gets the reply {@link MessageReply.Outcome#NO_GROUP}.
   *
   * @return the number of messages and replies
   * @throws AssertionError after a million, because the machines then answer each other for ever
   */
  public int deliver() {
    int count = 0;
    while (deliverNext()) {
      if (++count == HarnessGroups.MAX_DELIVERIES) {
        throw new AssertionError("The machines do not stop sending messages");
      }
    }
    return count;
  }

  /** Delivers one message or one reply, so that a call can follow. Returns false if none waits. */
  public boolean deliverNext() {
    return all.deliverNext();
  }

  /** Returns the events that the groups of this service have emitted so far, in order. */
  public List<RecordingEffects.Event> events() {
    return all.eventsOf(groups);
  }
}
