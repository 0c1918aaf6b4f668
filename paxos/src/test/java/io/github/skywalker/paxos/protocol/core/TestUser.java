package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.machine.Caller;

/** A user who is known by a name. The core carries its callers, and never calls them. */
public record TestUser(Object name) implements ProposeCallback, WaitingReads {

  public static Caller caller(Object name) {
    return new Caller(new TestUser(name), 0, 0, false);
  }

  static Object nameOf(Caller caller) {
    return caller == null ? null : ((TestUser) caller.callback()).name;
  }

  @Override
  public void done(ProposeResult result) {
    throw new AssertionError("the core has called " + name);
  }

  @Override
  public void indexFound(long index) {
    throw new AssertionError("the core has called " + name);
  }

  @Override
  public String toString() {
    return name.toString();
  }
}
