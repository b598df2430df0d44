<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.takhin</groupId>
    <artifactId>takhin-daemon</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>takhin-cluster</artifactId>
  <name>takhin-cluster</name>
  <description>The backend of a cluster: what its Raft groups replicate, membership, placement and recovery.</description>

  <dependencies>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-storage</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-storage</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.takhin</groupId>
      <artifactId>takhin-security</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
