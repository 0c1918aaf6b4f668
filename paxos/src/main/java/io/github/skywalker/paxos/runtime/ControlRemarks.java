package io.github.skywalker.paxos.runtime;

/**
 * The details of successful control calls that the operations recognize. A tool can have another
 * version than the node, so these texts must stay.
 */
public final class ControlRemarks {

  /** The master has not moved, because the named member was the master before the call. */
  public static final String LEADS_ALREADY = "the member leads already";

  private ControlRemarks() {}
}
