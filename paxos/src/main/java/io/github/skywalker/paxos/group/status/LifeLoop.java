package io.github.skywalker.paxos.group.status;

import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.protocol.life.Situation;
import io.github.skywalker.paxos.protocol.life.StateFault;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import io.github.skywalker.util.RunLoop;
import java.util.List;
import java.util.function.Consumer;

/**
 * Steps the {@link Life} of a replica, and passes its effects on.
 *
 * <p>Thread: any, unless a method says otherwise. The life is guarded by this object.
 */
public final class LifeLoop {

  /** The other parts of the replica. */
  public interface Host {
    Situation situation();

    /** Thread: group loop. */
    void carryOut(LifeEffect effect);

    /** Tells the controllers of a new view. */
    void publish();
  }

  private final Life life;
  private final RunLoop loop;
  private final Host host;
  private volatile LifeView view;

  public LifeLoop(Life life, RunLoop loop, Host host) {
    this.life = life;
    this.loop = loop;
    this.host = host;
    this.view = life.view();
  }

  /** Returns the state after the last step. */
  public LifeView view() {
    return view;
  }

  /** Returns whether the state can be copied to another replica. */
  public boolean hasCheckpoints() {
    return life.setup().hasCheckpoints();
  }

  public Setup.Origin origin() {
    return life.setup().origin();
  }

  /** Steps the life on the group loop. */
  public void post(Consumer<Life.Transition> event) {
    loop.execute(() -> step(event));
  }

  /** Reports a damaged file that the state shares with the checkpoints. */
  public void damaged(ImmutableFileScan.Damage damage) {
    post(on -> on.faultFound(StateFault.ofFile(damage.file(), damage.problem())));
  }

  /** Thread: group loop, or the thread that opens the group. */
  public void step(Consumer<Life.Transition> event) {
    take(event).forEach(host::carryOut);
  }

  /** Changes the view before this method returns. The effects follow on the group loop. */
  public void stepAtOnce(Consumer<Life.Transition> event) {
    List<LifeEffect> taken = take(event);
    loop.execute(() -> taken.forEach(host::carryOut));
  }

  private List<LifeEffect> take(Consumer<Life.Transition> event) {
    Situation now = host.situation();
    synchronized (this) {
      List<LifeEffect> taken = life.step(event, now);
      if (!view.equals(life.view())) {
        view = life.view();
        host.publish();
      }
      return taken;
    }
  }

  /** See {@link Life#generation}. */
  public synchronized long generation() {
    return life.generation();
  }

  /** See {@link Life#awaits}. */
  public synchronized boolean awaits(long ticket) {
    return life.awaits(ticket);
  }
}
