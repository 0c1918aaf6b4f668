package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonPrimitive;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.paxos.ManagedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The views of the load and the data in a real browser. Writes to {@code target/pictures}. */
@Tag("extended")
@Tag("real-time")
final class DataPageTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String TENANT = "<img src=x onerror=alert(1)> & co";
  private static final Path PICTURES =
      Path.of(System.getProperty("basedir", "."), "target", "pictures");

  static final class Bank extends TableMachine {
    record Account(String tenant, int number) {}

    record Money(long cents, String note) {}

    record Deposit(String tenant, int number, long cents) implements Command<Void> {}

    static final Service SERVICE = Service.of(Deposit.class).withKey("tenant");

    final Table<Account, Money> accounts = table("accounts", Account.class, Money.class);

    Bank() {
      super(SERVICE);
      onVoidCommand(Deposit.class, this::deposit);
    }

    private void deposit(Deposit deposit) {
      if (deposit.cents() < 0) {
        throw new RefusedException("<b>No</b> debts");
      }
      accounts.put(
          new Account(deposit.tenant(), deposit.number()),
          new Money(deposit.cents(), "<script>alert(2)</script>"));
    }
  }

  @TempDir Path directory;
  private Browser browser;
  private ServiceShards bank;

  @Test
  void anOperatorGoesFromTheLoadToTheDataOfAKey() throws Exception {
    assumeTrue(
        Browser.find("chromium").isPresent() && Browser.find("chromedriver").isPresent(),
        "This test needs chromium and chromedriver; see AdminPageTest");
    browser = new Browser(directory.resolve("profile"));
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType("bank", group -> group.machine(Bank::new));
      cluster.startFirst(3).node(0).shards("bank").create("bank", 4, 3).join();
      bank = Bank.SERVICE.on(cluster.node(1).shards("bank"));
      try (AdminServer server =
          AdminServer.start(cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        browser.setScreen(1280, 900, false, false);
        browser.open("http://127.0.0.1:" + server.address().getPort() + "/");
        browser.show("load");
        awaitText("load-view", "Enter the token");
        browser.run("$('token').value = '" + TOKEN + "'; $('unlock').requestSubmit(); return ''");
        awaitText("top-note", "No machine has served a request");
        findTheKey();
        readTheData();
        selectKeysThatNoFieldCanHold();
        assertEquals(
            "0",
            browser.run("return document.querySelectorAll('.view :is(img, script, b)').length"));
        assertEquals("[]", browser.errors());

        browser.run("$('rows-table').value = '<i>'; $('rows-form').requestSubmit(); return ''");
        awaitText("rows-note", "There is no table \"<i>\"");
        browser.run("$('lock').click(); return ''");
        awaitText("data-view", "Enter the token");
        assertFalse(browser.run("return document.body.textContent").contains("onerror"));
      }
    } finally {
      browser.quit();
    }
  }

  private void findTheKey() throws Exception {
    IntStream.range(0, 120)
        .mapToObj(i ->
            i < 80
                ? new Bank.Deposit(TENANT, i, i < 60 ? Long.MAX_VALUE : -1)
                : new Bank.Deposit("tenant-" + i % 7, 0, 1))
        .map(deposit -> bank.call(deposit).exceptionally(refusal -> null))
        .toList()
        .forEach(CompletableFuture::join);
    browser.await("$('top-keys').tBodies[0].rows.length === 8");
    awaitText("top-commands", "Deposit");
    browser.await("$('top-keys').querySelector('.bar i').style.width === '100%'");
    browser.await("$('top-keys').querySelector('.bar .refused').style.width === '25%'");
    takePictures("load");
    browser.run("$('top-keys').querySelector('button').click(); return ''");
  }

  private void readTheData() throws Exception {
    awaitText("rows-note", "The key is in " + Shard.of("bank", 4, TENANT).group());
    awaitText("rows", "{\"cents\":9223372036854775807,\"note\":\"<script>alert(2)</script>\"}");
    browser.await("$('rows').tBodies[0].rows.length === 50");
    browser.run("$('rows-more').click(); return ''");
    browser.await("$('rows').tBodies[0].rows.length === 60 && $('rows-more').hidden");

    browser.run("$('tables-form').requestSubmit(); return ''");
    awaitText("tables", "{tenant: String, number: int} → {cents: long, note: String}");
    browser.await("$('tables').tBodies[0].rows[0].cells[2].innerText === '67'");

    awaitText("history-note", "The earliest time for restore-key is ");
    awaitText("history", "<b>No</b> debts");
    browser.run("$('history-more').click(); return ''");
    awaitText("history", "{\"Deposit\":{\"cents\":9223372036854775807,");
    browser.await("$('history').tBodies[0].rows.length === 40");

    browser.run("$('data-key').focus(); $('data-key').select(); return ''");
    browser.type("tenant-1");
    browser.await("$('rows').hidden && $('history').hidden");
    browser.run(
        "$('tables').querySelector('button').click(); $('history-form').requestSubmit();"
            + " $('data-name').focus(); return ''");
    awaitText("rows", "{\"tenant\":\"tenant-1\",\"number\":0}");
    browser.await("$('data-names').textContent === 'bank'");
    takePictures("data");
  }

  private void selectKeysThatNoFieldCanHold() throws Exception {
    for (String tenant : List.of("tenant-1\n", "")) {
      bank.call(new Bank.Deposit(tenant, 77, 1)).join();
      String json = new JsonPrimitive(tenant).toString();
      String button =
          "[...$('top-keys').querySelectorAll('button')].find(each => each.textContent === (%s || '\"\"'))"
              .formatted(json);
      browser.show("load");
      browser.await(button + " !== undefined");
      browser.run(button + ".click(); return ''");

      awaitText("rows", "{\"tenant\":" + json + ",\"number\":77}");
      awaitText("history", "\"number\":77");
      assertEquals("1", browser.run("return $('rows').tBodies[0].rows.length"));
    }
    browser.run("$('data-key').focus(); return ''");
    browser.type("tenant-2");
    browser.run("$('rows-form').requestSubmit(); return ''");
    awaitText("rows", "tenant-2");
  }

  private void takePictures(String name) throws Exception {
    browser.takePicture(PICTURES.resolve(name + ".png"), 1280, 1400);
    browser.setScreen(390, 844, true, true);
    browser.await("document.documentElement.scrollWidth <= 390");
    browser.takePicture(PICTURES.resolve(name + "-phone.png"), 390, 1800);
    browser.setScreen(1280, 900, false, false);
  }

  private void awaitText(String id, String text) throws Exception {
    browser.await("$('" + id + "')?.innerText.includes(" + new JsonPrimitive(text) + ")");
  }
}
