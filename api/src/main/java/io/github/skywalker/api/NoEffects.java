package io.github.skywalker.api;

/** See {@link Effects#NONE}. */
final class NoEffects implements Effects {
  @Override
  public void emit(byte[] key, byte[] value) {}

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    return false;
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    return false;
  }

  @Override
  public int savepoint() {
    return 0;
  }

  @Override
  public void rollBack(int savepoint) {}

  @Override
  public String toString() {
    return "NONE";
  }
}
