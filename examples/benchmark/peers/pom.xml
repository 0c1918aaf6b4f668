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

  <artifactId>skywalker-benchmark-peers</artifactId>

  <name>Skywalker benchmark peers</name>
  <description>Measures other systems in the same run as the library. The profile "peers" runs them.</description>

  <properties>
    <!-- Each compared system runs in its own JVM, with the library versions that it was built for. -->
    <aeron.version>1.51.0</aeron.version>
    <curator.version>5.9.0</curator.version>
    <guava.version>27.0-jre</guava.version>
    <jraft.version>1.4.1</jraft.version>
    <netty.version>4.1.42.Final</netty.version>
    <protobuf.version>3.25.5</protobuf.version>
    <rheakv.version>1.3.15.bugfix</rheakv.version>
    <zookeeper.version>3.10.0</zookeeper.version>
    <!-- Additional options for "benchmark table"; see its help. -->
    <peers.options/>
    <peers.command>table</peers.command>
    <peers.systems>sofajraft,aeron-parking,aeron-yielding</peers.systems>
    <peers.data>${project.build.directory}/data</peers.data>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-benchmark</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.github.skywalker</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The peers start their servers with it. -->
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-service</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only to compile the service of JRaftMoveTest, which runs with benchmark.jar. -->
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-api</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.github.skywalker</groupId>
      <artifactId>skywalker-paxos</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>${jraft.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-rheakv-core</artifactId>
      <version>${rheakv.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- Pins threads to processors, which is off by default. -->
        <exclusion>
          <groupId>net.openhft</groupId>
          <artifactId>affinity</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.aeron</groupId>
      <artifactId>aeron-all</artifactId>
      <version>${aeron.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <version>${curator.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>${zookeeper.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- ZooKeeper's server needs it. -->
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>1.1.10.13</version>
      <scope>test</scope>
    </dependency>
    <!-- Hides the messages that the compared system logs when a cluster is closed. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>table</id>
            <phase>integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>java</executable>
              <classpathScope>test</classpathScope>
              <commandlineArgs>-jar ${project.basedir}/../target/benchmark.jar ${peers.command} --data ${peers.data} --peer ${peers.systems} --peer-class-path %classpath ${peers.options}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Compares key-value stores. RheaKV runs only with the SOFAJRaft of its own version. -->
    <profile>
      <id>stores</id>
      <properties>
        <jraft.version>${rheakv.version}</jraft.version>
        <peers.command>store compare</peers.command>
        <peers.systems>etcd,rheakv</peers.systems>
      </properties>
    </profile>
    <!-- Compares their latencies under a steady load. -->
    <profile>
      <id>steady</id>
      <properties>
        <jraft.version>${rheakv.version}</jraft.version>
        <peers.command>store steady</peers.command>
        <peers.systems>etcd,rheakv</peers.systems>
      </properties>
    </profile>
    <!-- Compares them under the workloads of YCSB. -->
    <profile>
      <id>ycsb</id>
      <properties>
        <jraft.version>${rheakv.version}</jraft.version>
        <peers.command>ycsb</peers.command>
        <peers.systems>etcd,rheakv,rheakv-3-regions,rheakv-12-regions</peers.systems>
      </properties>
    </profile>
    <!-- Compares the change feed with the watch of etcd. -->
    <profile>
      <id>feed</id>
      <properties>
        <jraft.version>${rheakv.version}</jraft.version>
        <peers.command>store feed</peers.command>
        <peers.systems>etcd</peers.systems>
      </properties>
    </profile>
    <!-- Compares locks and elections. -->
    <profile>
      <id>locks</id>
      <properties>
        <peers.command>locks</peers.command>
        <peers.systems>curator,etcd</peers.systems>
      </properties>
    </profile>
    <!-- Compares latencies over delayed links. -->
    <profile>
      <id>sites</id>
      <properties>
        <peers.command>sites</peers.command>
        <peers.systems>sofajraft,etcd</peers.systems>
      </properties>
    </profile>
  </profiles>
</project>
