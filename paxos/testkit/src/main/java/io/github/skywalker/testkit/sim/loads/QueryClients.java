package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Clients that ask the user's machines questions, on any nodes and with any consistency. They check
 * that each answer comes from a state that is recent enough. {@code ReplicaStates} checks that the
 * answer belongs to this state. Together, the queries are linearizable.
 */
@NullMarked
public final class QueryClients {

  private final Script script;
  private final Agenda agenda;
  private final HostedMachines hosted;

  public QueryClients(Script script, Agenda agenda, HostedMachines hosted) {
    this.script = script;
    this.agenda = agenda;
    this.hosted = hosted;
  }

  /** Begins to ask each machine that has questions, about as often as it gets commands. */
  public void begin() {
    List<Experiment.Subject> subjects = script.swarm.experiment.subjects();
    for (Experiment.Subject subject : subjects) {
      Function<RandomGenerator, byte[]> questions = subject.questions();
      if (questions != null) {
        agenda.recur(
            "ask machine " + subject.id(),
            script.swarm.proposeEveryNanos * subjects.size(),
            random -> ask(random, subject.id(), questions));
      }
    }
  }

  private void ask(
      SplittableRandom random, int machine, Function<RandomGenerator, byte[]> questions) {
    Host host = script.hosts.get(random.nextInt(script.hosts.size()));
    ReadConsistency consistency = RoutedClients.drawConsistency(random);
    List<Integer> groups = hosted.groups();
    if (!groups.isEmpty()) {
      var key = new HostedMachines.Key(groups.get(random.nextInt(groups.size())), machine);
      byte[] question = questions.apply(random);
      hosted
          .targetOfQuestion(key, question)
          .ifPresent(target -> host.call(() -> ask(host, target, question, consistency)));
    }
  }

  private void ask(
      Host host, HostedMachines.Key key, byte[] question, ReadConsistency consistency) {
    long required = consistency == ReadConsistency.LOCAL ? 0 : hosted.statesOf(key).lastInstance();
    var _ =
        Script.node(host)
            .query(key.group(), Payload.carrying(0, question), consistency)
            .thenAccept(answer -> {
              script.fabric.figures().count(Experiment.QUERIES);
              long seen = ByteBuffer.wrap(answer).getLong();
              if (seen < required) {
                script
                    .fabric
                    .judge()
                    .fail(
                        "linearizable reads",
                        "group %d, node %d: a query with %s sees instance %d, and began after"
                            + " %d",
                        key.group(),
                        host.id(),
                        consistency,
                        seen,
                        required);
              }
            });
  }
}
