//go:build real

package remedies_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

const megabyte = 1_000_000

// A slow machine can only copy less than the throttle allows, so the test sets no lower limit. It logs the rates.
func TestRealDeadBrokerIsReplacedAtTheGivenRate(t *testing.T) {
	for _, release := range []string{"3.9.2", "2.2.2"} {
		t.Run(release, func(t *testing.T) {
			jars := realkafka.Require(t, release)
			cluster := realkafka.StartCluster(t, jars, realkafka.Options{
				BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "18000"},
			})
			op := newOperator(t, cluster, jars)
			producer := createTopicWithProducer(op, "bulk", onBrokers(1, 2))
			const partition, megabytes = 0, 300
			realtest.ProduceMegabytes(t, cluster, "bulk", partition, megabytes)
			cluster.KillBroker(2)
			waitForRetirementAdvice(op, 2)

			changer := clitest.NewChanger(t, cluster.Connect())
			replaced := make(chan clitest.Output, 1)
			go func() {
				replaced <- changer.RunWithInput("", "reassign --replace-broker 2 --throttle 2MB --timeout 10m --yes")
			}()
			checkCopyRate(op, 2*megabyte)
			changer.RunJSON(clitest.ExitOK, "reassign --throttle 5MB")
			checkCopyRate(op, 5*megabyte)

			result := <-replaced
			t.Log(result.Out, result.Err)
			if got := throttledZnodes(op); result.Code != clitest.ExitOK || len(got) > 0 {
				t.Fatalf("got exit code %d and throttles in %v, want 0 and none", result.Code, got)
			}
			op.AwaitReplicas("bulk", 1, 3)
			checkNoRecordsLost([]*realtest.Writer{producer})
		})
	}
}

// checkCopyRate measures how fast broker 3's copy of bulk-0 grows.
func checkCopyRate(op *realtest.Operator, limit float64) {
	copied := func() (bytes int64) {
		segments, _ := filepath.Glob(op.Cluster.DataDir(3) + "*/bulk-0/*.log")
		for _, segment := range segments {
			if info, err := os.Stat(segment); err == nil {
				bytes += info.Size()
			}
		}
		return bytes
	}
	wait.For(op.T, "the copy to begin", func() bool { return copied() > 0 })

	// Kafka averages over eleven seconds, and sends in bursts.
	const span, tolerance = 22 * time.Second, 2
	before, start := copied(), time.Now()
	time.Sleep(span)
	rate := float64(copied()-before) / time.Since(start).Seconds()

	op.T.Logf("copied %.2f MB/s under a throttle of %.0f MB/s", rate/megabyte, limit/megabyte)
	if rate > tolerance*limit {
		op.T.Errorf("got %.0f bytes per second, want about %.0f", rate, limit)
	}
}

// Both tools start the same move beside another running one, and each then removes the other's throttle.
func TestRealThrottleIsThatOfKafkasTool(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{
		BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "18000"},
	})
	op := newOperator(t, cluster, jars)
	op.Tools = jars.StartToolbox(t)
	changer := clitest.NewChanger(t, cluster.Connect())
	producers := []*realtest.Writer{
		createTopicWithProducer(op, "other", onBrokers(1, 2)),
		createTopicWithProducer(op, "planned", onBrokers(2, 1)),
	}
	const partition, megabytes = 0, 40
	realtest.ProduceMegabytes(t, cluster, "other", partition, megabytes)
	realtest.ProduceMegabytes(t, cluster, "planned", partition, megabytes)

	planFile := filepath.Join(t.TempDir(), "plan.json")
	plan := `{"version":1,"partitions":[{"topic":"planned","partition":0,"replicas":[2,3]}]}`
	must(t, os.WriteFile(planFile, []byte(plan), 0o600))
	tool := func(flags string) string {
		return runReassignTool(op, strings.Fields(fmt.Sprintf(
			"--bootstrap-server %s --reassignment-json-file %s %s", cluster.Bootstrap(), planFile, flags)))
	}
	changer.RunJSON(clitest.ExitOK, "reassign --topic other --partition 0 --replicas 1,3 --throttle 10kB --timeout 0")
	op.AwaitReplicas("other", 1, 3, 2)

	tool("--execute --additional --throttle 20000")
	byKafka := throttleSettings(op)
	changer.RunJSON(clitest.ExitOK, "reassign --cancel --topic planned")
	if settings := throttleSettings(op); settings[znode.TopicConfigPath("planned")] != nil || len(settings) != len(byKafka)-1 {
		t.Fatalf("after cancelling one of two moves, got the throttles %v", settings)
	}

	changer.RunJSON(clitest.ExitOK, "reassign --throttle 10kB")
	changer.RunJSON(clitest.ExitOK, "reassign --throttle 20000 --timeout 0 --reassignment-json-file "+planFile)
	if byKstate := throttleSettings(op); !reflect.DeepEqual(byKstate, byKafka) {
		t.Fatalf("kstate wrote %v, but Kafka's tool %v", byKstate, byKafka)
	}

	changer.RunJSON(clitest.ExitOK, "reassign --cancel --topic other")
	changer.RunJSON(clitest.ExitOK, "reassign --throttle 1GB")
	wait.For(t, "--verify to clear the throttles", func() bool { return strings.Contains(tool("--verify"), "Clearing") })
	if got := throttledZnodes(op); len(got) > 0 {
		t.Fatalf("after Kafka's --verify, got throttles in %v", got)
	}

	must(t, os.WriteFile(planFile, []byte(strings.Replace(plan, "[2,3]", "[2,1]", 1)), 0o600))
	tool("--execute --throttle 1000000000")
	op.AwaitReplicas("planned", 2, 1)
	changer.RunJSON(clitest.ExitOK, "reassign --throttle none --topic planned")
	if got := throttledZnodes(op); len(got) > 0 {
		t.Fatalf("after --throttle none, got throttles in %v", got)
	}
	checkNoRecordsLost(producers)
}

// throttleSettings returns the throttle's settings in each config znode that has any.
func throttleSettings(op *realtest.Operator) map[string]map[string]string {
	byPath := map[string]map[string]string{}
	for _, path := range throttledZnodes(op) {
		data, _, err := op.Cluster.Conn.Get(op.Cluster.Chroot + path)
		must(op.T, err)
		settings, err := znode.DecodeConfig(path, data)
		must(op.T, err)

		maps.DeleteFunc(settings, func(key, _ string) bool { return !strings.Contains(key, ".throttled.") })
		byPath[path] = settings
	}
	return byPath
}
