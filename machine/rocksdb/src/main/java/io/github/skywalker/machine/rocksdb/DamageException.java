package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.api.DamagedStateException;
import java.io.IOException;

/** A database is damaged. It is the cause of the failure that a {@link RocksDatabase} reports. */
public final class DamageException extends IOException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message describes the damage. */
  public DamageException(String message) {
    super(message);
  }

  /** Returns a copy whose cause makes the library repair the replica. */
  DamageException asProof() {
    String message = String.valueOf(getMessage());
    DamageException proof = new DamageException(message);
    proof.initCause(new DamagedStateException(message, this));
    return proof;
  }
}
