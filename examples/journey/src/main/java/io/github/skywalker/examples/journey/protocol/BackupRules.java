package io.github.skywalker.examples.journey.protocol;

/** The texts that the server and the client of a backup share. */
public final class BackupRules {

  /**
   * The field in the answer to {@code JOURNEY BACKUP} that shows that the server refuses
   * checkpoints during a move of keys. Version 0.2.0 lacks it.
   */
  public static final String CHECKS_MOVE = "checksMove";

  /**
   * The field in that answer with the number of the plan of a managed cluster. The client repeats
   * the number with each checkpoint.
   */
  public static final String PLAN = "plan";

  /** The reason for which a backup fails during a move of keys. */
  public static final String KEYS_MOVE =
      "keys have moved between the groups during the backup, so it could lack some. Repeat the"
          + " backup when \"journey reshard\" has ended.";

  private BackupRules() {}
}
