<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.skywalker</groupId>
    <artifactId>skywalker-examples</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>skywalker-versions-relocated</artifactId>

  <name>Skywalker with relocated dependencies</name>
  <description>Tests a cluster from a single jar in which all dependencies have other package names.</description>

  <properties>
    <dependenciesToScan>io.github.skywalker:skywalker-versions</dependenciesToScan>
    <!-- These tests must find byte code that does not fit a library. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    <main.class>io.github.skywalker.examples.versions.ClusterProgram</main.class>
    <relocated.jar>${project.build.directory}/relocated.jar</relocated.jar>
    <relocation.skip>false</relocation.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-paxos</artifactId>
    </dependency>
    <!-- The relocated jar takes ClusterProgram from it. -->
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-versions</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>runtime</scope>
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
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <includes>
              <include>**/VersionsTest.java</include>
            </includes>
            <systemPropertyVariables>
              <netty.version>${netty.version}</netty.version>
              <protobuf.version>${protobuf.version}</protobuf.version>
              <cluster.class.path>${relocated.jar}</cluster.class.path>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <skip>${relocation.skip}</skip>
          <outputFile>${relocated.jar}</outputFile>
          <filters combine.children="append">
            <filter>
              <artifact>io.github.skywalker:skywalker-versions</artifact>
              <includes>
                <include>**/ClusterProgram*.class</include>
              </includes>
            </filter>
          </filters>
          <relocations>
            <relocation>
              <pattern>com.google</pattern>
              <shadedPattern>relocated.com.google</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.netty</pattern>
              <shadedPattern>relocated.io.netty</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.bouncycastle</pattern>
              <shadedPattern>relocated.org.bouncycastle</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.fusesource</pattern>
              <shadedPattern>relocated.org.fusesource</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.iq80</pattern>
              <shadedPattern>relocated.org.iq80</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.jspecify</pattern>
              <shadedPattern>relocated.org.jspecify</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.slf4j</pattern>
              <shadedPattern>relocated.org.slf4j</shadedPattern>
            </relocation>
          </relocations>
        </configuration>
      </plugin>
      <!-- The tests need the jar. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
        <configuration>
          <includes>
            <include>**/VersionsTest.java</include>
          </includes>
          <systemPropertyVariables>
            <netty.version>${netty.version}</netty.version>
            <protobuf.version>${protobuf.version}</protobuf.version>
            <cluster.class.path>${relocated.jar}</cluster.class.path>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <!-- Only the extended tests need the relocated jar. -->
  <profiles>
    <profile>
      <id>normal-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <properties>
        <relocation.skip>true</relocation.skip>
      </properties>
    </profile>
    <profile>
      <id>extended</id>
      <properties>
        <relocation.skip>false</relocation.skip>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <relocation.skip>false</relocation.skip>
      </properties>
    </profile>
  </profiles>
</project>
