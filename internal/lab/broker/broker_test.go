package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/system"
	"kstate/internal/util/oserr"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests cover a broker's life cycle: starting, registering in ZooKeeper, being killed and
// losing its session. Most of them use a testLab (lab_test.go).

// checkSameJSON compares two JSON documents, ignoring white space and the order of keys.
func checkSameJSON(t *testing.T, what, got, want string) {
	t.Helper()
	var gotValue, wantValue any
	must(t, json.Unmarshal([]byte(got), &gotValue))
	must(t, json.Unmarshal([]byte(want), &wantValue))
	checkEqual(t, what, gotValue, wantValue)
}

func TestRegistration(t *testing.T) {
	tests := []struct {
		ibp  model.InterBrokerProtocol
		want string // %d stands for the port, and T for the timestamp
	}{
		{
			ibp: model.IBP_3_9_IV0,
			want: `{"version":5,"host":"127.0.0.1","port":%d,"jmx_port":-1,"timestamp":"T",
				"endpoints":["PLAINTEXT://127.0.0.1:%d"],"rack":"r",
				"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"features":{}}`,
		},
		{
			ibp: model.IBP_2_6_IV0,
			want: `{"version":4,"host":"127.0.0.1","port":%d,"jmx_port":-1,"timestamp":"T",
				"endpoints":["PLAINTEXT://127.0.0.1:%d"],"rack":"r",
				"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"}}`,
		},
		{
			ibp: model.IBP_0_9_0,
			want: `{"version":2,"host":"127.0.0.1","port":%d,"jmx_port":-1,"timestamp":"T",
				"endpoints":["PLAINTEXT://127.0.0.1:%d"]}`,
		},
	}
	timestamp := regexp.MustCompile(`"\d{13}"`)
	for _, tt := range tests {
		t.Run(tt.ibp.String(), func(t *testing.T) {
			lab := startLab(t, labOptions{
				brokers:  []int32{7},
				settings: Settings{InterBrokerProtocol: tt.ibp, Rack: "r"},
				clock:    newManualClock(),
				chroot:   "/kafka",
			})
			broker := lab.broker(7)
			address, up := broker.Address()
			checkEqual(t, "up", up, true)

			data, stat := lab.znode("/kafka/brokers/ids/7")
			data = timestamp.ReplaceAllString(data, `"T"`)
			checkSameJSON(t, "registration", data, fmt.Sprintf(tt.want, address.Port, address.Port))
			checkEqual(t, "broker epoch", broker.Snapshot().Epoch, stat.Czxid)
			checkEqual(t, "version of the registration", stat.Version, 1) // Kafka creates the znode and then sets it
			checkEqual(t, "owner of the registration", stat.EphemeralOwner, broker.SessionID())

			checkClusterZnodesExist(t, lab, "/kafka")
		})
	}
}

// checkClusterZnodesExist checks the znodes that the first broker of a cluster creates.
func checkClusterZnodesExist(t *testing.T, lab *testLab, chroot string) {
	for _, path := range znode.PersistentPaths() {
		data, _ := lab.znode(chroot + path)
		checkEqual(t, "data of "+path, data, "")
	}
	data, _ := lab.znode(chroot + "/cluster/id")
	checkEqual(t, "cluster ID", data, `{"version":"1","id":"`+labClusterID+`"}`)
}

func TestTwentyBrokersRegister(t *testing.T) {
	ids := make([]int32, 20)
	for i := range ids {
		ids[i] = int32(i)
	}

	start := time.Now()
	lab := startLab(t, labOptions{brokers: ids})
	t.Logf("20 brokers are up after %s", time.Since(start))

	for _, broker := range lab.cluster.snapshots() {
		if !broker.Up || broker.Epoch <= 0 {
			t.Errorf("broker %d: got %+v, want it up with a positive epoch", broker.ID, broker)
		}
	}
}

func TestKillClosesSocketsButLeavesSession(t *testing.T) {
	lab := startLab(t, labOptions{})
	session := lab.broker(2).SessionID()
	conn := lab.mustDial(2)
	_, err := conn.call(kmsg.NewPtrMetadataRequest())
	must(t, err)

	lab.broker(2).Kill()

	if _, err := conn.call(kmsg.NewPtrMetadataRequest()); err == nil {
		t.Error("a request on an existing connection succeeded, want an error")
	}
	if _, err := lab.dial(2); !oserr.IsRefused(err) {
		t.Errorf("dial: got %v, want connection refused", err)
	}
	checkEqual(t, "registered after the kill", lab.isRegistered(2), true)
	checkEqual(t, "session is open", slices.Contains(lab.store.Sessions(), session), true)

	lab.store.Expire(session)
	checkEqual(t, "registered after the session expired", lab.isRegistered(2), false)
	checkEqual(t, "Killed events", len(lab.events(2, Killed)), 1)
}

func TestRestartKeepsDiskButNotMemory(t *testing.T) {
	lab := startLab(t, labOptions{})
	state := partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 4}
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(state, toBrokers(1, 2, 3))
	broker := lab.broker(2)
	before := broker.Snapshot()

	killAndRestart(t, lab, broker)

	// The broker has forgotten all that the controller told it.
	after := broker.Snapshot()
	checkEqual(t, "hosted replicas", len(after.Hosted), 0)
	checkEqual(t, "controller", after.Controller, noController)
	checkEqual(t, "controller epoch", after.ControllerEpoch, 0)

	// It has its old port and log, but a new epoch.
	checkEqual(t, "port", after.Port, before.Port)
	checkEqual(t, "logs on disk", after.Dirs[0].Logs, []model.TopicPartition{tp0})
	if after.Epoch <= before.Epoch {
		t.Errorf("broker epoch: got %d, want more than %d", after.Epoch, before.Epoch)
	}

	// The log on disk still has its topic ID, so the broker rejects another ID and accepts the old one.
	lab.sendMetadata(toBrokers(2))
	req := lab.epochsFor(2).leaderAndISR(partitionState{tp: tp0, id: otherTopicID, leader: 1})
	checkEqual(t, "errors for another topic ID", codesOf(lab.mustCall(2, req)), partitionCodes(codeInconsistentTopicID))
	lab.sendLeaderAndISR(state, toBrokers(2))

	if err := broker.Start(lab.ctx); err == nil {
		t.Error("Start of a running broker succeeded, want an error")
	}
}

// killAndRestart restarts a broker. It checks that the broker can't start until the session that it left
// behind has expired.
func killAndRestart(t *testing.T, lab *testLab, broker *Broker) {
	oldSession := broker.SessionID()
	broker.Kill()
	if err := broker.Start(lab.ctx); !errors.Is(err, errOwnedByOtherSession) {
		t.Fatalf("Start before the old session expired: got %v, want %v", err, errOwnedByOtherSession)
	}
	checkEqual(t, "up after the failed start", broker.Snapshot().Up, false)

	lab.store.Expire(oldSession)
	must(t, broker.Start(lab.ctx))
}

func TestStartCanWaitForOldRegistration(t *testing.T) {
	lab := startLab(t, labOptions{settings: Settings{AwaitOldRegistration: true}})
	broker := lab.broker(3)
	oldSession := broker.SessionID()
	broker.Kill()

	started := make(chan error, 1)
	go func() { started <- broker.Start(lab.ctx) }()
	lab.waitForEvent(3, RegistrationFailed)
	lab.store.Expire(oldSession)
	must(t, <-started)

	_, stat := lab.znode("/brokers/ids/3")
	checkEqual(t, "owner of the registration", stat.EphemeralOwner, broker.SessionID())
}

func TestBrokerRegistersAgainAfterSessionExpiry(t *testing.T) {
	lab := startLab(t, labOptions{})
	broker := lab.broker(1)
	oldEpochs := lab.epochsFor(1)

	lab.store.Expire(broker.SessionID())
	lab.waitFor("a new broker epoch", func() bool { return broker.Snapshot().Epoch > oldEpochs.broker })

	_, stat := lab.znode("/brokers/ids/1")
	checkEqual(t, "broker epoch", broker.Snapshot().Epoch, stat.Czxid)
	checkEqual(t, "owner of the registration", stat.EphemeralOwner, broker.SessionID())
	lab.waitFor("a second Registered event", func() bool { return len(lab.events(1, Registered)) == 2 })
	lab.waitForEvent(1, SessionExpired)

	resp := lab.mustCall(1, oldEpochs.updateMetadata(clusterMetadata{controller: 2}))
	checkEqual(t, "error for the old broker epoch", codesOf(resp).top, codeStaleBrokerEpoch)
}

func TestExpiredBrokerLeavesForeignRegistrationAlone(t *testing.T) {
	lab := startLab(t, labOptions{})
	broker := lab.broker(1)

	// Another session takes the broker's ID before the broker can reconnect.
	broker.SetBehavior(Behavior{ZooKeeperCut: true})
	lab.store.Expire(broker.SessionID())
	otherSession, _ := lab.store.CreateSession(time.Hour)
	result, _ := lab.store.Apply(otherSession, server.Create("/brokers/ids/1", nil, server.Ephemeral))
	mustEqual(t, "result of the create", result.Code, server.OK)
	broker.SetBehavior(Behavior{})

	failure := lab.waitForEvent(1, RegistrationFailed)
	if !errors.Is(failure.Err, errOwnedByOtherSession) {
		t.Errorf("registration error: got %v, want %v", failure.Err, errOwnedByOtherSession)
	}
	_, stat := lab.znode("/brokers/ids/1")
	checkEqual(t, "owner of the registration", stat.EphemeralOwner, otherSession)
}

func TestAddRejectsInvalidBrokers(t *testing.T) {
	cluster := New(Config{ZooKeeper: []string{"127.0.0.1:1"}}) // never dialed
	defer cluster.Close()

	invalid := []Settings{
		{LogDirs: -1},
		{CatchUp: -1},
		{Release: model.IBP_2_8_IV0, InterBrokerProtocol: model.LatestIBP},
	}
	for _, settings := range invalid {
		if _, err := cluster.Add(1, settings); err == nil {
			t.Errorf("Add with %+v succeeded, want an error", settings)
		}
	}
	if _, err := cluster.Add(-1, Settings{}); err == nil {
		t.Error("Add with a negative ID succeeded, want an error")
	}

	_, err := cluster.Add(1, Settings{})
	must(t, err)
	if _, err := cluster.Add(1, Settings{}); err == nil {
		t.Error("Add with a duplicate ID succeeded, want an error")
	}
}

func TestStartGivesUpWhenContextEnds(t *testing.T) {
	cluster := New(Config{ZooKeeper: []string{system.ClosedAddress(t)}})
	_, err := cluster.Add(1, Settings{})
	must(t, err)
	goroutinesBefore := countGoroutines()

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if err := cluster.Start(ctx); err == nil {
		t.Error("Start without ZooKeeper succeeded, want an error")
	}

	cluster.Close()
	checkNoLeakedGoroutines(t, goroutinesBefore)
	if err := cluster.Start(ctx); err == nil {
		t.Error("Start after Close succeeded, want an error")
	}
}

func TestObserverMayCallCluster(t *testing.T) {
	cluster := New(Config{})
	defer cluster.Close()
	broker, err := cluster.Add(1, Settings{})
	must(t, err)
	observed := make(chan Kind, 10)
	cluster.cfg.Observe = func(event Event) {
		// These calls would deadlock if the observer ran under the cluster's lock.
		broker.Snapshot()
		broker.SetBehavior(Behavior{Mode: command.Refusing})
		observed <- event.Kind
	}

	cluster.update(func() {
		broker.emit(Event{Kind: Started})
		broker.emit(Event{Kind: Stopped})
	})

	checkEqual(t, "first event", <-observed, Started)
	checkEqual(t, "second event", <-observed, Stopped)
}
