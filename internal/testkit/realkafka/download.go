package realkafka

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/mod/semver"
)

const (
	fetchTimeout = 10 * time.Minute
	// completeMarker is the last file written to a directory of jars. Without it, the directory is
	// incomplete.
	completeMarker = "complete"
)

// fetchOnce makes sure that dir exists and is complete. fetch fills a temporary directory, which is
// then renamed to dir, so nobody ever sees dir half full. A lock file lets only one process download
// while the others wait.
func fetchOnce(dir string, fetch func(into string) error) error {
	if isComplete(dir) {
		return nil
	}

	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return fmt.Errorf("make the folder for the jars: %w", err)
	}
	unlock, err := lockFile(dir + ".lock")
	if err != nil {
		return fmt.Errorf("lock %s.lock: %w", dir, err)
	}
	defer unlock()
	if isComplete(dir) { // another process downloaded it while we waited for the lock
		return nil
	}

	// Remove what interrupted downloads have left behind.
	leftovers, _ := filepath.Glob(dir + ".part-*")
	for _, leftover := range leftovers {
		os.RemoveAll(leftover)
	}

	tmp, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".part-")
	if err != nil {
		return fmt.Errorf("make a folder to fetch into: %w", err)
	}
	defer os.RemoveAll(tmp)
	if err := fetch(tmp); err != nil {
		return err
	}
	return install(tmp, dir)
}

func isComplete(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, completeMarker))
	return err == nil
}

// install marks tmp as complete, and renames it to dir.
func install(tmp, dir string) error {
	if err := os.WriteFile(filepath.Join(tmp, completeMarker), nil, 0o644); err != nil {
		return fmt.Errorf("mark %s as complete: %w", tmp, err)
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return fmt.Errorf("make %s readable: %w", tmp, err)
	}
	if err := os.RemoveAll(dir); err != nil { // left over from an interrupted clean-up
		return fmt.Errorf("remove the incomplete %s: %w", dir, err)
	}
	if err := os.Rename(tmp, dir); err != nil {
		return fmt.Errorf("put %s in place: %w", dir, err)
	}
	return nil
}

// brokerArtifact returns the broker's Maven artifact ID, which includes the Scala version.
func brokerArtifact(version string) string {
	if version < "2.4" {
		return "kafka_2.12"
	}
	return "kafka_2.13"
}

// An artifact is a jar in a Maven repository.
type artifact struct{ group, id, version string }

// log4jBinding adds log4j 1, for which log4j.properties is written. The jars log through slf4j.
var log4jBinding = artifact{"org.slf4j", "slf4j-reload4j", "1.7.36"}

// A release is a version of Kafka or ZooKeeper, with the artifacts that it takes to run it.
type release struct {
	product   string
	version   string
	artifacts []artifact
}

// String returns the name of the release's directory in the cache, such as kafka-3.9.2.
func (r release) String() string { return r.product + "-" + r.version }

// isBefore reports whether a version is older than another. Unlike a comparison of strings, it
// knows that 3.10 follows 3.9.
func isBefore(version, other string) bool { return semver.Compare("v"+version, "v"+other) < 0 }

// kafkaRelease returns what a broker and Kafka's command-line tools need.
func kafkaRelease(version string) release {
	artifacts := []artifact{{"org.apache.kafka", brokerArtifact(version), version}, log4jBinding}
	if strings.HasPrefix(version, "3.9.") { // since 3.9, the tools are in a jar of their own
		artifacts = append(artifacts, artifact{"org.apache.kafka", "kafka-tools", version})
	}
	if version >= "2.0" && version < "2.4" { // its own ZooKeeper client cannot resolve an address on Java 17
		artifacts = append(artifacts, artifact{"org.apache.zookeeper", "zookeeper", "3.4.10"})
	}
	if version == OldestVersion { // it uses JAXB, which Java 11 removed
		artifacts = append(artifacts, artifact{"javax.xml.bind", "jaxb-api", "2.3.1"})
	}
	return release{product: "kafka", version: version, artifacts: artifacts}
}

// pom returns a Maven project that depends on the artifacts.
func pom(artifacts []artifact) string {
	var b strings.Builder
	b.WriteString(`<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>` + "\n" +
		"<groupId>kstate</groupId><artifactId>jars</artifactId><version>1</version><dependencies>\n")
	for _, a := range artifacts {
		const dependency = "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>\n"
		fmt.Fprintf(&b, dependency, a.group, a.id, a.version)
	}
	b.WriteString("</dependencies></project>\n")
	return b.String()
}

// fetchJars downloads a release's jars with Maven.
func fetchJars(r release, into string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("no mvn command to fetch %s with (Debian: maven): %w", r, err)
	}
	pomFile := filepath.Join(into, "pom.xml")
	if err := os.WriteFile(pomFile, []byte(pom(r.artifacts)), 0o644); err != nil {
		return fmt.Errorf("write the Maven project: %w", err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, mvn, "-q", "-B", "-f", pomFile,
		"dependency:copy-dependencies", "-DoutputDirectory="+into)
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	if err := runInGroup(cmd); err != nil {
		commandLine := strings.Join(cmd.Args, " ")
		return fmt.Errorf("fetch %s: %s: %w\n%s", r, commandLine, err, lastLines(out.Bytes(), 20))
	}

	for _, a := range r.artifacts {
		jar := a.id + "-" + a.version + ".jar"
		if _, err := os.Stat(filepath.Join(into, jar)); err != nil {
			return fmt.Errorf("fetch %s: Maven succeeded but left no %s: %w", r, jar, err)
		}
	}
	return nil
}
