package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.admin.Tokens.Given;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rights of callers. No port is opened. */
final class TokensTest {
  private static final String FULL = "the-token-for-actions";
  private static final String READ = "the-token-for-viewers";

  @TempDir Path directory;

  private static AdminOptions at(String host) {
    return AdminOptions.at(new InetSocketAddress(host, 9001));
  }

  private static Given check(Tokens tokens, String secret) {
    return tokens.check(new DefaultHttpHeaders().set("Authorization", "Bearer " + secret));
  }

  @Test
  void beyondLoopbackOnlyACallerWithATokenMayRead() {
    for (String host : List.of("0.0.0.0", "::", "192.0.2.1")) {
      for (AdminOptions options : List.of(at(host), at(host).withToken(FULL))) {
        assertFalse(new Tokens(options).mayRead(Given.NONE), host);
        assertFalse(new Tokens(options).mayRead(Given.WRONG), host);
      }
      Tokens tokens = new Tokens(at(host).withToken(FULL).withReadToken(READ));
      assertTrue(tokens.mayRead(check(tokens, FULL)));
      assertTrue(tokens.mayRead(check(tokens, READ)));
    }
  }

  @Test
  void onLoopbackEachCallerMayReadUnlessThereIsAReadToken() {
    for (String host : List.of("127.0.0.1", "127.0.0.2", "::1")) {
      assertTrue(new Tokens(at(host).withToken(FULL)).mayRead(Given.NONE), host);
      assertFalse(new Tokens(at(host).withReadToken(READ)).mayRead(Given.NONE), host);
    }
  }

  @Test
  void aDeletedOrEmptiedFileRevokesItsTokenAndOpensNothing() throws Exception {
    Path full = Files.writeString(directory.resolve("full"), FULL);
    Path read = Files.writeString(directory.resolve("read"), READ);
    Tokens tokens = new Tokens(at("127.0.0.1").withTokenFile(full).withReadTokenFile(read));

    Files.delete(full);
    assertEquals(Given.WRONG, check(tokens, FULL));
    assertEquals(Given.READ_ONLY, check(tokens, READ));
    Files.writeString(read, "");
    for (String secret : List.of(READ, "", "null")) {
      assertFalse(tokens.mayRead(check(tokens, secret)), secret);
    }

    Files.writeString(full, FULL);
    assertEquals(Given.FULL, check(tokens, FULL));
  }

  @Test
  void theReadTokenNeverAllowsActions() throws Exception {
    assertThrows(
        IllegalArgumentException.class, () -> at("127.0.0.1").withToken(READ).withReadToken(READ));

    Path full = Files.writeString(directory.resolve("full"), FULL);
    Tokens tokens = new Tokens(at("127.0.0.1").withTokenFile(full).withReadToken(READ));
    Files.writeString(full, READ);
    assertEquals(Given.READ_ONLY, check(tokens, READ));
  }
}
