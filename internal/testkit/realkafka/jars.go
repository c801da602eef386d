package realkafka

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Versions are the Kafka releases for which there is a recording of the tour, newest
// first. All run in ZooKeeper mode; see findJava for their Java.
var Versions = []string{"3.9.2", "3.4.1", "2.8.2", "2.4.1"}

// OldestVersion is the oldest release that the README lists as supported.
const OldestVersion = "0.11.0.3"

// UnrecordedVersions lists further releases, which have no recording.
var UnrecordedVersions = []string{"2.7.2", "2.2.2", "1.1.1", OldestVersion}

// RoutineVersions lists the releases on which tests watch routine operations. 2.1 is the first and 2.3 the
// last release whose metadata can have an outdated leader epoch.
var RoutineVersions = []string{"3.9.2", "2.7.2", "2.3.1", "2.1.1", "1.1.1", OldestVersion}

// FailoverVersions lists the releases on which tests observe controller failovers. 2.2 is the last whose new
// controller only elects, 2.6 the last without /feature, and 2.7 the last without topic IDs.
var FailoverVersions = []string{"3.9.2", "2.7.2", "2.6.3", "2.2.2", "1.1.1"}

// requireKafkaEnv names an environment variable. If it is 1, a test that lacks a program such as
// Java or Maven fails instead of being skipped.
const requireKafkaEnv = "KSTATE_REQUIRE_KAFKA"

// Jars are the jars of one Kafka release. ZooKeeper servers run from jars of their own; see WithZooKeeper.
type Jars struct {
	Version string   // such as 3.9.2
	Dir     string   // the directory that holds the jars
	java    string   // path of the java command
	options []string // extra JVM options; see With

	classDirs        []string // directories with further classes
	zooKeeperRelease string
}

// Require returns the jars of a Kafka release (see Versions), and downloads them if necessary. It
// skips the test with -short. If Java or Maven is missing or the download fails, it skips the test
// too, or fails it if KSTATE_REQUIRE_KAFKA=1.
func Require(t testing.TB, version string) *Jars {
	t.Helper()
	known := slices.Concat(Versions, UnrecordedVersions, RoutineVersions, FailoverVersions)
	if !slices.Contains(known, version) {
		t.Fatalf("Kafka %s is not one of %s", version, strings.Join(known, ", "))
	}
	return require(t, kafkaRelease(version)).WithZooKeeper(DefaultZooKeeper)
}

func require(t testing.TB, r release) *Jars {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: real Kafka takes minutes")
	}

	jars, err := loadJars(r)
	if err != nil {
		if os.Getenv(requireKafkaEnv) == "1" {
			t.Fatalf("%s=1, but %s is not available: %v", requireKafkaEnv, r, err)
		}
		t.Skipf("no real %s: %v", r, err)
	}
	return jars
}

// loadJars returns a release's jars from the user's cache directory, which it fills if necessary.
func loadJars(r release) (*Jars, error) {
	if !hasProcessGroups {
		return nil, errors.New("this operating system has no Unix process groups")
	}
	java, err := findJava(r)
	if err != nil {
		return nil, fmt.Errorf("no java command (Debian: default-jdk-headless): %w", err)
	}

	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("find a cache directory for the jars: %w", err)
	}
	dir := filepath.Join(cache, "kstate-test", r.String())
	if err := fetchOnce(dir, func(into string) error { return fetchJars(r, into) }); err != nil {
		return nil, err
	}
	return &Jars{Version: r.version, Dir: dir, java: java}, nil
}

// java17Pattern matches Java 17 where Linux distributions install it.
const java17Pattern = "/usr/lib/jvm/*-17-*/bin/java"

// findJava returns the java command for a release. Kafka before 3.9 gets Java 17 if it is
// installed, because its SASL needs Subject.getSubject, which Java 23 has disabled.
func findJava(r release) (string, error) {
	java17, _ := filepath.Glob(java17Pattern)
	if r.product == "kafka" && r.version < "3.9" && len(java17) > 0 {
		return java17[0], nil
	}
	return exec.LookPath("java")
}

// With returns a copy of j whose JVMs also get the given options, as if by KAFKA_OPTS.
func (j *Jars) With(options ...string) *Jars {
	clone := *j
	clone.options = slices.Concat(j.options, options)
	return &clone
}

func (j *Jars) classPath() string {
	entries := append([]string{filepath.Join(j.Dir, "*")}, j.classDirs...)
	return strings.Join(entries, string(filepath.ListSeparator))
}
