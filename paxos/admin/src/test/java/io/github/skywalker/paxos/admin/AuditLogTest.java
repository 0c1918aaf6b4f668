package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.util.LogLines;
import io.netty.handler.codec.http.QueryStringDecoder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AuditLogTest {
  private final LogLines lines = new LogLines("io.github.skywalker.audit");
  private long now;
  private final AuditLog audit = new AuditLog(1, () -> now);

  @AfterEach
  void close() {
    lines.close();
  }

  private void request(String caller, String target) {
    audit.action(caller, new QueryStringDecoder(target));
  }

  @Test
  void aBackupLeavesOneLineAlsoIfItSkipsItsFirstRequest() {
    for (int backup = 0; backup < 2; backup++) {
      request("10.0.0.1", "/backup/content");
      for (int piece = 0; piece < 100; piece++) {
        now += AuditLog.PAUSE_NANOS / 2;
        request("10.0.0.1", "/backup/piece?offset=" + piece);
      }
    }
    assertEquals(2, lines.count("10.0.0.1"));

    request("10.0.0.2", "/backup/piece?offset=0");
    now += 2 * AuditLog.PAUSE_NANOS;
    request("10.0.0.1", "/backup/piece?offset=0");

    assertEquals(1, lines.count("10.0.0.2"));
    assertEquals(3, lines.count("10.0.0.1"));
  }

  @Test
  void eachWatchOfAGroupLeavesOneLine() {
    request("10.0.0.1", "/feed/events?group=a");
    request("10.0.0.1", "/feed/events?group=a&after=1");
    request("10.0.0.1", "/feed/events?group=b&after=1");

    assertEquals(1, lines.count("group=a"));
    assertEquals(1, lines.count("group=b"));
  }

  @Test
  void aLineHasNeitherControlCharactersNorATokenFromTheAddress() {
    request("10.0.0.1", "/operations/drain?x=\u001b[2J&token=secret");

    assertEquals(1, lines.count("requests /operations/drain?x=?[2J&token=..."));
  }

  @Test
  void wrongTokensAreLoggedAtABoundedRateAndCounted() {
    for (int attempt = 0; attempt <= 1_000; attempt++) {
      audit.wrongToken("10.0.0." + attempt % 200, new QueryStringDecoder("/actions/check"));
      now += AuditLog.WRONG_TOKEN_NANOS / 1_000;
    }

    assertEquals(2, lines.count("WARN", "wrong token"));
    assertEquals(1, lines.count("999 further"));
  }
}
