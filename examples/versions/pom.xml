<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.skywalker</groupId>
    <artifactId>skywalker-examples</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>skywalker-versions</artifactId>

  <name>Skywalker in other environments</name>
  <description>Tests a cluster on the module path, in a chroot, on ARM64 and with newer JDKs.</description>

  <properties>
    <!-- The search for changes warns about a module without main classes. -->
    <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
    <!-- These tests must find byte code that does not fit a library. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-paxos</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-api</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-util</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-records</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-records</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <netty.version>${netty.version}</netty.version>
              <protobuf.version>${protobuf.version}</protobuf.version>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- The modules "oldest" and "relocated" run VersionsTest from this jar. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <netty.version>${netty.version}</netty.version>
            <protobuf.version>${protobuf.version}</protobuf.version>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
