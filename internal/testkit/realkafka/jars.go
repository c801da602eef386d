package realkafka

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Versions are the Kafka releases for which there is a recording of the tour, newest
// first. All run in ZooKeeper mode on Java 17.
var Versions = []string{"3.9.2", "3.4.1", "2.8.2", "2.4.1"}

// Oldest is the oldest release that the README names.
const Oldest = "0.11.0.3"

// Unrecorded are further releases, without a recording. Those before 2.4 need the ZooKeeper
// of a newer release (Options.ZooKeeper).
var Unrecorded = []string{"2.7.2", "2.2.2", "1.1.1", Oldest}

// Routine are the releases on which routine work is watched. 2.1 and 2.3 are the first and the last whose metadata
// can have an outdated leader epoch.
var Routine = []string{"3.9.2", "2.7.2", "2.3.1", "2.1.1", "1.1.1", Oldest}

// Failovers are the releases whose controllers are observed through failovers. 2.2 is the last whose new controller
// only elects, 2.6 the last without /feature, and 2.7 the last without topic ids.
var Failovers = []string{"3.9.2", "2.7.2", "2.6.3", "2.2.2", "1.1.1"}

const (
	// requireEnv can be 1. Then a test fails without Java or Maven, instead of being
	// skipped.
	requireEnv = "KSTATE_REQUIRE_KAFKA"

	fetchTimeout = 10 * time.Minute
	// marker is the last file written to a folder of jars. Without it, the folder is
	// incomplete.
	marker = "complete"
)

// Jars are the jars of one Kafka release, including ZooKeeper's.
type Jars struct {
	Version string   // 3.9.2
	Dir     string   // the folder that holds the jars
	java    string   // path of the java command
	options []string // see With
}

// Require returns the jars of a Kafka release (see Versions), and downloads them if
// necessary. The test is skipped with -short. It is also
// skipped if Java or Maven is missing or the download fails, but with
// KSTATE_REQUIRE_KAFKA=1 it fails instead.
func Require(t testing.TB, version string) *Jars {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: real Kafka takes minutes")
	}
	j, err := open(version)
	switch {
	case err == nil:
		return j
	case os.Getenv(requireEnv) == "1":
		t.Fatalf("%s=1, but real Kafka %s can't be had: %v", requireEnv, version, err)
	default:
		t.Skipf("no real Kafka %s: %v", version, err)
	}
	return nil
}

func open(version string) (*Jars, error) {
	if known := slices.Concat(Versions, Unrecorded, Routine, Failovers); !slices.Contains(known, version) {
		return nil, fmt.Errorf("version %s is not one of %s", version, strings.Join(known, ", "))
	}
	if !processGroups {
		return nil, errors.New("this operating system has no Unix process groups")
	}
	java, err := exec.LookPath("java")
	if err != nil {
		return nil, fmt.Errorf("no java command (Debian: openjdk-17-jdk-headless): %w", err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("find a cache directory for the jars: %w", err)
	}
	dir := filepath.Join(cache, "kstate-test", "kafka-"+version)
	if err := fetchOnce(dir, func(into string) error { return fetchJars(version, into) }); err != nil {
		return nil, err
	}
	return &Jars{Version: version, Dir: dir, java: java}, nil
}

// fetchOnce makes sure that dir exists and is complete. fetch fills a new folder next to
// it, which is renamed to dir at the end, so nobody ever sees dir half full. A lock file
// lets only one process download, while the others wait for it.
func fetchOnce(dir string, fetch func(into string) error) error {
	whole := func() bool {
		_, err := os.Stat(filepath.Join(dir, marker))
		return err == nil
	}
	if whole() {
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
	if whole() { // another process has downloaded it while we waited for the lock
		return nil
	}
	stale, _ := filepath.Glob(dir + ".part-*") // left over from a download that was killed
	for _, d := range stale {
		os.RemoveAll(d)
	}
	tmp, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".part-")
	if err != nil {
		return fmt.Errorf("make a folder to fetch into: %w", err)
	}
	defer os.RemoveAll(tmp)
	if err := fetch(tmp); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(tmp, marker), nil, 0o644); err != nil {
		return fmt.Errorf("mark %s as complete: %w", tmp, err)
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return fmt.Errorf("open %s to readers: %w", tmp, err)
	}
	if err := os.RemoveAll(dir); err != nil { // left over from an interrupted clean-up
		return fmt.Errorf("remove the incomplete %s: %w", dir, err)
	}
	if err := os.Rename(tmp, dir); err != nil {
		return fmt.Errorf("put %s in place: %w", dir, err)
	}
	return nil
}

// brokerArtifact is the broker's name in Maven, which includes the version of Scala.
func brokerArtifact(version string) string {
	if version < "2.4" {
		return "kafka_2.12"
	}
	return "kafka_2.13"
}

// pom returns a Maven project with the jars that a broker, Kafka's command-line tools and
// ZooKeeper need. The jars log through slf4j. reload4j adds log4j 1, for which
// log4j.properties is written.
func pom(version string) string {
	artifacts := [][3]string{
		{"org.apache.kafka", brokerArtifact(version), version},
		{"org.slf4j", "slf4j-reload4j", "1.7.36"},
	}
	if strings.HasPrefix(version, "3.9.") { // since 3.9, the tools are in a jar of their own
		artifacts = append(artifacts, [3]string{"org.apache.kafka", "kafka-tools", version})
	}
	if version >= "2.0" && version < "2.4" { // its own ZooKeeper client cannot resolve an address on Java 17
		artifacts = append(artifacts, [3]string{"org.apache.zookeeper", "zookeeper", "3.4.10"})
	}
	if version == Oldest { // it uses JAXB, which Java 11 removed
		artifacts = append(artifacts, [3]string{"javax.xml.bind", "jaxb-api", "2.3.1"})
	}
	var b strings.Builder
	b.WriteString(`<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>` + "\n" +
		"<groupId>kstate</groupId><artifactId>jars</artifactId><version>1</version><dependencies>\n")
	for _, a := range artifacts {
		fmt.Fprintf(&b, "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>\n", a[0], a[1], a[2])
	}
	b.WriteString("</dependencies></project>\n")
	return b.String()
}

func fetchJars(version, into string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("no mvn command to fetch Kafka %s with (Debian: maven): %w", version, err)
	}
	file := filepath.Join(into, "pom.xml")
	if err := os.WriteFile(file, []byte(pom(version)), 0o644); err != nil {
		return fmt.Errorf("write the Maven project: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, mvn, "-q", "-B", "-f", file, "dependency:copy-dependencies", "-DoutputDirectory="+into)
	cmd.SysProcAttr = ownGroup()
	cmd.Cancel = func() error { return signalGroup(cmd.Process.Pid, sigKill) }
	cmd.WaitDelay = 5 * time.Second
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err = spawn(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return fmt.Errorf("fetch Kafka %s: %s: %w\n%s", version, strings.Join(cmd.Args, " "), err, lastLines(out.Bytes(), 20))
	}
	for _, want := range []string{brokerArtifact(version) + "-" + version + ".jar", "zookeeper-*.jar", "slf4j-reload4j-*.jar"} {
		if found, _ := filepath.Glob(filepath.Join(into, want)); len(found) == 0 {
			return fmt.Errorf("fetch Kafka %s: Maven ended well but left no %s in %s", version, want, into)
		}
	}
	return nil
}

func (j *Jars) classPath() string { return filepath.Join(j.Dir, "*") }
