package io.github.skywalker.examples.saber.config;

import java.util.Map;
import java.util.TreeMap;

/** Refuses the settings that protect something in ZooKeeper, and that saber cannot obey. */
final class Protections {

  private static final String USE_TLS =
      "sslQuorum=true authenticates the servers with certificates";

  /** Each flag that must not be true, and the nearest replacement. */
  private static final Map<String, String> FLAGS =
      new TreeMap<>(
          Map.of(
              "quorum.auth.enableSasl", USE_TLS,
              "quorum.auth.learnerRequireSasl", USE_TLS,
              "quorum.auth.serverRequireSasl", USE_TLS,
              "audit.enable", "saber writes no audit log",
              "enforceQuota", "saber has no quotas for subtrees"));

  private Protections() {}

  static void check(ConfigFile file) {
    FLAGS.forEach((key, advice) -> refuseFlag(file, key, advice));
    if (!file.text("ensembleAuthName", "").isEmpty()) {
      throw unsupported("ensembleAuthName", "saber has no authentication scheme ensemble");
    }
    if (!file.text("requireClientAuthScheme", "").isEmpty()) {
      file.warn(
          "requireClientAuthScheme has no effect, as in ZooKeeper: clients without credentials are"
              + " served. To refuse them, set enforce.auth.enabled and enforce.auth.schemes.");
    }
  }

  static void refuseFlag(ConfigFile file, String key, String advice) {
    if (file.flag(key)) {
      throw unsupported(key + "=true", advice);
    }
  }

  static IllegalArgumentException unsupported(String setting, String advice) {
    return new IllegalArgumentException(
        "saber does not support "
            + setting
            + ", and does not start without this protection. Remove the setting; "
            + advice);
  }
}
