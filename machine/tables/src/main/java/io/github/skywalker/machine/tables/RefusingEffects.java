package io.github.skywalker.machine.tables;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.typed.RefusedException;

/** Refuses a call whose event is too large, like one whose rows are. Thread: apply loop. */
record RefusingEffects(Effects ofGroup) implements Effects {
  @Override
  public void emit(byte[] key, byte[] value) {
    if ((long) key.length + value.length > MAX_EVENT_BYTES) {
      throw new RefusedException("An event exceeds 2 MiB; emit several smaller ones");
    }
    ofGroup.emit(key, value);
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    return ofGroup.send(group, command, requiredVersion);
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    return ofGroup.sendToKey(shards, keys, command, requiredVersion, isFromReply);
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
