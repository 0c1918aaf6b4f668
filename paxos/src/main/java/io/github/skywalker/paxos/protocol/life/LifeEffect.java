package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.RepairCause;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.Skips;

/**
 * An output of a {@link Life}. The effects of a step must be begun in their order. One that has a
 * ticket and takes time is answered by {@link LifeEvent.StepDone} or {@link LifeEvent.StepFailed}.
 */
public sealed interface LifeEffect {

  /** Calls the method of the handler for this kind of effect. */
  void to(Handler handler);

  /** The {@link LifeView} has changed. Reads and heartbeats must follow it. */
  record Changed() implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.changed();
    }
  }

  /** No machine may be called from now on. */
  record StopMachines() implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.stopMachines();
    }
  }

  /** The machines must not execute these commands. */
  record UseSkips(Skips skips) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.useSkips(this);
    }
  }

  /** A repair begins. It must be logged and counted. Rule H7. */
  record Report(StateFault fault) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.report(this);
    }
  }

  /**
   * The machines serve again.
   *
   * @param hasOwnState whether they have passed a failed command without a repair
   */
  record Repaired(RepairCause cause, boolean hasOwnState) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.repaired(this);
    }
  }

  /** A fault lasts, and must be logged. */
  record Warn(String warning) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.warn(this);
    }
  }

  /** The replica needs an operator. Its {@code GroupListener}s must be called. */
  record TellListeners(String reason) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.tellListeners(this);
    }
  }

  /** The core must halt. */
  record End(String reason) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.end(this);
    }
  }

  /** A {@link LifeEvent.Tick} is due at a time. */
  record SetTimer(long ticket, long nanos) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.setTimer(this);
    }
  }

  /** Begins a survey, which ends with {@link LifeEvent.Surveyed}. */
  record AskReplicas(long ticket) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.askReplicas(this);
    }
  }

  /** Asks a node for a checkpoint of an instance, or of a later one. */
  record AskForState(int node, long instance) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.askForState(this);
    }
  }

  /** Hands the mastership over to a node. */
  record HandOver(int node) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.handOver(this);
    }
  }

  /** Takes a checkpoint of the present state, if that is possible now. Rules H4, H12. */
  record Preserve(long ticket) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.preserve(this);
    }
  }

  /**
   * Writes to the disk, in the order of the parameters.
   *
   * @param marksMachines whether the files of the machines are marked as not to be trusted. Rule
   *     C6.
   * @param mark see {@link StateFault#mark}
   * @param keepsSuspect whether the newest checkpoint is kept for an inspection
   * @param skips the skipped commands
   */
  record Store(long ticket, boolean marksMachines, String mark, boolean keepsSuspect, Skips skips)
      implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.store(this);
    }
  }

  /**
   * Deletes the events and the files of the checkpoints. Rule H5.
   *
   * @param discardsMachines whether the machines must delete their stored state before
   */
  record DeleteState(long ticket, boolean discardsMachines) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.deleteState(this);
    }
  }

  /** Makes a received checkpoint the only state: deletes the older ones, and then the mark. */
  record Adopt(long ticket, long instance) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.adopt(this);
    }
  }

  /** Writes the {@link LifeView#dispute} to the disk, after the earlier effects. */
  record StoreDispute() implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.storeDispute();
    }
  }

  /** Deletes the mark of the checkpoints, because an operator has named this state. */
  record Unmark(long ticket) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.unmark(this);
    }
  }

  /** Begins the automatic skip of a command, if this node is its origin. Rule K8. */
  record SkipAutomatically(MachineFailure failure) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.skipAutomatically(this);
    }
  }

  /**
   * Reports the skip of a command that has thrown at its first execution here.
   *
   * @param resumes whether the present machines continue. Rule K9.
   */
  record Skipped(MachineFailure failure, boolean resumes) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.skipped(this);
    }
  }

  /** A replica has failed at a command. The log must show that it is chosen, for the next start. */
  record KeepLog() implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.keepLog();
    }
  }

  /**
   * Passes the newest usable checkpoint and the log after it to the machines. {@link
   * LifeEvent.StepDone} follows at once, and again when they have loaded it.
   *
   * @param keepsFiles whether machines continue from the state that they have stored
   * @param upTo the instance that they must also execute before the second answer; 0 for none
   */
  record StartMachines(long ticket, boolean keepsFiles, long upTo) implements LifeEffect {
    @Override
    public void to(Handler handler) {
      handler.startMachines(this);
    }
  }

  /** Has one method for each kind of effect. */
  interface Handler {
    void changed();

    void stopMachines();

    void useSkips(UseSkips effect);

    void report(Report effect);

    void repaired(Repaired effect);

    void warn(Warn effect);

    void tellListeners(TellListeners effect);

    void end(End effect);

    void setTimer(SetTimer effect);

    void askReplicas(AskReplicas effect);

    void askForState(AskForState effect);

    void handOver(HandOver effect);

    void preserve(Preserve effect);

    void store(Store effect);

    void deleteState(DeleteState effect);

    void adopt(Adopt effect);

    void storeDispute();

    void unmark(Unmark effect);

    void keepLog();

    void skipAutomatically(SkipAutomatically effect);

    void skipped(Skipped effect);

    void startMachines(StartMachines effect);
  }
}
