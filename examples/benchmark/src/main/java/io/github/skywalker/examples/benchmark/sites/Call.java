package io.github.skywalker.examples.benchmark.sites;

/** The measured calls, by their kind and the member that receives them. */
public enum Call {
  PROPOSAL_AT_MASTER("proposal at the master", false, true),
  PROPOSAL_AT_MEMBER("proposal at another member", false, false),
  READ_AT_MASTER("linearizable read at the master", true, true),
  READ_AT_MEMBER("linearizable read at another member", true, false);

  private final String description;
  private final boolean isRead;
  private final boolean isAtMaster;

  Call(String description, boolean isRead, boolean isAtMaster) {
    this.description = description;
    this.isRead = isRead;
    this.isAtMaster = isAtMaster;
  }

  boolean isRead() {
    return isRead;
  }

  boolean isAtMaster() {
    return isAtMaster;
  }

  @Override
  public String toString() {
    return description;
  }
}
