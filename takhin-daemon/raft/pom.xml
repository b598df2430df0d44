<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.takhin</groupId>
    <artifactId>takhin-daemon</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>takhin-raft</artifactId>
  <name>takhin-raft</name>
  <description>Raft groups on a node, on Apache Ratis with patches: README.md lists them.</description>

  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-api</artifactId>
    </dependency>
    <!-- It was compiled against a class that is replaced here. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-server-common</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- The patches are compiled into the same directory, so that every phase and every user of this module sees one set of classes. -->
          <execution>
            <id>original classes, without those that are replaced</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <excludes>
                META-INF/MANIFEST.MF, META-INF/DEPENDENCIES, META-INF/maven/**/pom.xml,
                org/apache/ratis/server/impl/FollowerState.class, org/apache/ratis/server/impl/FollowerState$*.class,
                org/apache/ratis/server/impl/ReadIndexHeartbeats.class, org/apache/ratis/server/impl/ReadIndexHeartbeats$*.class,
                org/apache/ratis/server/protocol/TermIndex.class, org/apache/ratis/server/protocol/TermIndex$*.class,
                org/apache/ratis/server/raftlog/segmented/BufferedWriteChannel.class, org/apache/ratis/server/raftlog/segmented/BufferedWriteChannel$*.class,
                org/apache/ratis/server/raftlog/segmented/LogSegment.class, org/apache/ratis/server/raftlog/segmented/LogSegment$*.class,
                org/apache/ratis/server/raftlog/segmented/SegmentedRaftLog.class, org/apache/ratis/server/raftlog/segmented/SegmentedRaftLog$*.class,
                org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogInputStream.class, org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogInputStream$*.class,
                org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogReader.class, org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogReader$*.class,
                org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogWorker.class, org/apache/ratis/server/raftlog/segmented/SegmentedRaftLogWorker$*.class,
                org/apache/ratis/server/storage/RaftStorageImpl.class, org/apache/ratis/server/storage/RaftStorageImpl$*.class,
                org/apache/ratis/server/impl/StateMachineUpdater.class, org/apache/ratis/server/impl/StateMachineUpdater$*.class,
                org/apache/ratis/util/ConcurrentUtils.class, org/apache/ratis/util/ConcurrentUtils$*.class,
                org/apache/ratis/util/JmxRegister.class, org/apache/ratis/util/JmxRegister$*.class,
                org/apache/ratis/util/PureJavaCrc32C.class, org/apache/ratis/util/PureJavaCrc32C$*.class,
                com/yammer/metrics/reporting/JmxReporter.class, com/yammer/metrics/reporting/JmxReporter$*.class
              </excludes>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-common</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-server-api</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-server</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.yammer.metrics</groupId>
                  <artifactId>metrics-core</artifactId>
                  <version>${version.metrics}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
          <!-- Tests compare with them. -->
          <execution>
            <id>original jars</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputDirectory>${project.build.directory}/original</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-common</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-server-api</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-server</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <!-- Its log appender is the model of the daemon's. -->
                <artifactItem>
                  <groupId>org.apache.ratis</groupId>
                  <artifactId>ratis-grpc</artifactId>
                  <version>${version.ratis}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.yammer.metrics</groupId>
                  <artifactId>metrics-core</artifactId>
                  <version>${version.metrics}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
