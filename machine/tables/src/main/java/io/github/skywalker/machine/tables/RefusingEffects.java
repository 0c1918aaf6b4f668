package io.github.skywalker.machine.tables;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Note;

/** Refuses a call whose event is too large, like one whose rows are. Thread: apply loop. */
record RefusingEffects(Effects ofGroup, KeyNotes notes) implements Effects {
  @Override
  public void emit(byte[] key, byte[] value) {
    if ((long) key.length + value.length > MAX_EVENT_BYTES) {
      throw new RefusedException("An event exceeds 2 MiB; emit several smaller ones");
    }
    ofGroup.emit(key, value);
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    return noted(ofGroup.send(group, command, requiredVersion), group, command);
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    return noted(
        ofGroup.sendToKey(shards, keys, command, requiredVersion, isFromReply), shards, command);
  }

  private boolean noted(boolean isSent, String target, byte[] command) {
    if (isSent) {
      notes.message(Note.Step.SENT, target, command);
    }
    return isSent;
  }

  @Override
  public int savepoint() {
    return ofGroup.savepoint();
  }

  @Override
  public void rollBack(int savepoint) {
    ofGroup.rollBack(savepoint);
  }
}
