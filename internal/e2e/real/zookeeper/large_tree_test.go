//go:build real

package zookeeper_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model/frame"
)

// These clusters are large enough to fill a multiRead, which newer servers limit.

func TestRealManyTopicsAreReadFromEachRelease(t *testing.T) {
	realkafka.ForEachZooKeeper(t, func(t *testing.T, _ string, jars *realkafka.Jars) {
		checkReadsManyTopics(t, jars)
	})
}

func TestRealManyTopicsAreReadWithLoweredLimits(t *testing.T) {
	limits := []string{"maxOps=100", "maxOps=1", "maxResponseBytes=20000", "maxResponseBytes=100"}
	for _, limit := range limits {
		t.Run(limit, func(t *testing.T) {
			checkReadsManyTopics(t, realkafka.Require(t, "3.9.2").With("-Dzookeeper.multiRead."+limit))
		})
	}
}

// checkReadsManyTopics checks that a command, an export, the data directory and an observer all show
// every partition.
func checkReadsManyTopics(t *testing.T, jars *realkafka.Jars) {
	const recordedPartitions = 6
	c := startRecordedCluster(t, jars, stepHealthy)
	partitions := recordedPartitions + c.createTopic("large", 50)
	for i := range 100 {
		partitions += c.createTopic(fmt.Sprint("small", i), 6)
	}
	want := fmt.Sprintf(`"OnlinePartition":%d,`, partitions)

	c.kstate("state --json").Check(t, clitest.ExitOK, want, "")

	tree := filepath.Join(t.TempDir(), "tree.json")
	c.kstate("export --zookeeper-only --out "+tree).Check(t, clitest.ExitOK, "", "")
	clitest.Kstate(t, "state", "--json", "--tree", tree).Check(t, clitest.ExitOK, want, "")
	clitest.Kstate(t, "state", "--json", "--zookeeper-data", c.server.DataDir).Check(t, clitest.ExitOK, want, "")

	observer := realtest.Watch(t, c.connect, sessionTimeout)
	observer.Await(clitest.Timeout, "every partition is online", func(f *frame.Frame) bool {
		return realtest.Synced(f) && realtest.SummaryOfFrame(f).Partitions.Online == partitions
	})
}

// createTopic creates the znodes of a healthy topic, and returns its number of partitions.
func (c *recordedCluster) createTopic(name string, partitions int) int {
	var assignments []string
	for p := range partitions {
		assignments = append(assignments, fmt.Sprintf(`"%d":[1,2,3]`, p))
	}
	topic := "/brokers/topics/" + name
	c.create("/config/topics/"+name, `{"version":1,"config":{}}`)
	c.create(topic, `{"version":1,"partitions":{`+strings.Join(assignments, ",")+`}}`)
	c.create(topic+"/partitions", "")

	for p := range partitions {
		partition := fmt.Sprint(topic, "/partitions/", p)
		c.create(partition, "")
		c.create(partition+"/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2,3]}`)
	}
	return partitions
}
