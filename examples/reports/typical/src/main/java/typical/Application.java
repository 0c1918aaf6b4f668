package typical;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The part of the application that also runs without the starter. */
@SpringBootApplication
@RestController
public class Application {
  private final JdbcTemplate database;

  Application(JdbcTemplate database) {
    this.database = database;
  }

  @GetMapping("/hello")
  String hello() {
    return database.queryForObject("select 'hello'", String.class);
  }

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }
}
