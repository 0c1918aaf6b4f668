<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.skywalker</groupId>
    <artifactId>skywalker-parent</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>skywalker-testkit</artifactId>

  <name>Skywalker testkit</name>
  <description>Tests state machines on a simulated cluster, in virtual time.</description>

  <dependencies>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-util</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-disk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-network</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-machine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-paxos</artifactId>
    </dependency>
    <!-- Only for StoredTypes, whose users have this module. -->
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-records</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-coordination</artifactId>
      <!-- Only the library's own scenarios use it, but released programs get it through the kit. -->
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-util</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- The simulator itself is no public interface. -->
          <excludePackageNames>io.github.skywalker.testkit.sim.*</excludePackageNames>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The simulator mostly runs code of other modules, so the report of this module covers them as well. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>all-modules</id>
                <goals>
                  <goal>report-aggregate</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
