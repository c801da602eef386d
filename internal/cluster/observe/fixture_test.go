package observe

// This file holds the small cluster that most tests of the package start from, and the helpers
// that they share.

import (
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// testTimeout limits the wait for something that must happen. Only a failing test reaches it.
const testTimeout = time.Minute

// Paths in testCluster.
const (
	broker1Path       = "/brokers/ids/1"
	broker2Path       = "/brokers/ids/2"
	topicPath         = "/brokers/topics/t"
	state0Path        = "/brokers/topics/t/partitions/0/state"
	state1Path        = "/brokers/topics/t/partitions/1/state"
	deleteRequestPath = "/admin/delete_topics/t" // absent until a test requests the deletion of t
)

// testCluster maps znode paths to their data. It has brokers 1 and 2, no controller, and a topic t
// that is replicated on both brokers. Broker 1 leads t-0, and broker 2 leads t-1.
var testCluster = map[string]string{
	"/controller_epoch":    "3",
	"/cluster/id":          `{"version":"1","id":"A"}`,
	"/admin/delete_topics": "",
	broker1Path:            `{"version":1,"host":"h1","port":9092,"jmx_port":-1,"timestamp":"1"}`,
	broker2Path:            `{"version":1,"host":"h2","port":9092,"jmx_port":-1,"timestamp":"1"}`,
	topicPath:              `{"version":1,"partitions":{"0":[1,2],"1":[2,1]}}`,
	state0Path:             `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`,
	state1Path:             `{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":0,"isr":[2,1]}`,
}

// Data for /controller.
const (
	controllerIsBroker1 = `{"version":1,"brokerid":1,"timestamp":"1"}`
	controllerIsKRaft   = `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`
)

// Partition states in the leader epoch that follows testCluster's.
const (
	ledByBroker1Alone = `{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`
	ledByBroker2Alone = `{"controller_epoch":3,"leader":2,"version":1,"leader_epoch":1,"isr":[2]}`
	leaderless        = `{"controller_epoch":3,"leader":-1,"version":1,"leader_epoch":1,"isr":[2]}`
)

// synced is the change with which a connection reports that it has delivered all znodes.
var synced = zkwatch.Change{SyncStatus: zkwatch.Synced}

// created returns the change that delivers a znode which was created by transaction czxid.
func created(path, data string, czxid int64) zkwatch.Change {
	return zkwatch.Change{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: czxid}}
}

func deleted(path string) zkwatch.Change { return zkwatch.Change{Path: path, Deleted: true} }

// applyChanges gives changes to an Observer that is not running, as one batch.
func applyChanges(o *Observer, changes ...zkwatch.Change) { o.apply(changes) }

func checkEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func checkContains(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}
