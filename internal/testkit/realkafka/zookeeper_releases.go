package realkafka

import "testing"

// DefaultZooKeeper is the release that servers run unless a test chooses another. It is the newest of
// the line that Kafka 3.9 bundles.
const DefaultZooKeeper = "3.8.8"

// ZooKeeperReleases has the newest release of each line, oldest first. Operators upgrade ZooKeeper
// apart from Kafka, so a cluster can be on any of them.
var ZooKeeperReleases = []string{"3.4.14", "3.5.10", "3.6.4", "3.7.2", DefaultZooKeeper, "3.9.7", "3.10.0"}

// HasMultiRead reports whether a ZooKeeper release has multiRead and recursive watches.
func HasMultiRead(release string) bool { return !isBefore(release, "3.6") }

// WithZooKeeper returns a copy of j whose ZooKeeper servers run the given release. Brokers and
// tools keep the client that Kafka bundles.
func (j *Jars) WithZooKeeper(release string) *Jars {
	clone := *j
	clone.zooKeeperRelease = release
	return &clone
}

// ForEachZooKeeper runs a subtest for each of ZooKeeperReleases, with the newest Kafka.
func ForEachZooKeeper(t *testing.T, test func(t *testing.T, release string, jars *Jars)) {
	for _, release := range ZooKeeperReleases {
		t.Run("ZooKeeper "+release, func(t *testing.T) {
			test(t, release, Require(t, Versions[0]).WithZooKeeper(release))
		})
	}
}

// zooKeeperJars returns the jars for j's ZooKeeper servers, with j's JVM options.
func (j *Jars) zooKeeperJars(t testing.TB) *Jars {
	t.Helper()
	jars := require(t, zooKeeperRelease(j.zooKeeperRelease))
	jars.options = j.options
	return jars
}

func zooKeeperRelease(version string) release {
	artifacts := []artifact{
		{"org.apache.zookeeper", "zookeeper", version},
		// ZooKeeper's distribution has these, but its Maven project leaves them to the user.
		{"io.dropwizard.metrics", "metrics-core", "4.1.12.1"},
		{"commons-cli", "commons-cli", "1.9.0"},
		{"org.xerial.snappy", "snappy-java", "1.1.10.5"},
		// Its own, newer slf4j wouldn't find the binding for log4j 1.
		{"org.slf4j", "slf4j-api", log4jBinding.version},
		log4jBinding,
	}
	if !isBefore(version, "3.10") { // Netty, which TLS needs, has become optional
		artifacts = append(artifacts,
			artifact{"io.netty", "netty-handler", "4.1.138.Final"},
			artifact{"io.netty", "netty-transport-native-epoll", "4.1.138.Final"})
	}
	return release{product: "zookeeper", version: version, artifacts: artifacts}
}
