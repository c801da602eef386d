package migrate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	uncopied = `{"version":0,"kraft_controller_id":-1,"kraft_controller_epoch":-1,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`
	copying  = `{"version":0,"kraft_controller_id":3001,"kraft_controller_epoch":4,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`
	copied   = `{"version":0,"kraft_controller_id":3001,"kraft_controller_epoch":4,"kraft_metadata_offset":100,"kraft_metadata_epoch":4}`
)

// claimZxid is that of /controller.
const claimZxid = 50

// inDualWrite has a topic that was created at some zxid.
func inDualWrite(czxid int64) *state.Cluster {
	s := moment{owner: 3001, migration: copied, dualWrite: true}.observation().Cluster
	s.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{"0":[1]}}`), Stat: model.Stat{Czxid: czxid}})
	return s
}

var hybrids = [2]Mode{HybridMode, HybridMode}

func TestAPhaseIsHealthyOnlyOnEvidence(t *testing.T) {
	const young, old = 10 * time.Second, 100 * time.Second
	first := &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}}
	next := &Leader{ID: 3002, Epoch: 5, Finalized: new(false)}
	returned := &Leader{ID: 3001, Epoch: 9, Brokers: []int32{1, 2}, Copied: new(true)}
	for name, c := range map[string]struct {
		moment
		danger Danger
		want   string
	}{
		"all are ready":        {moment{1, uncopied, young, false, first, hybrids, 0, Answered}, "", "Next: wait"},
		"and nothing begins":   {moment{1, uncopied, old, false, first, hybrids, 0, Answered}, Stalled, "does not advance|NoAuth|server.log"},
		"a broker is awaited":  {moment{1, uncopied, old, false, first, [2]Mode{HybridMode, ZooKeeperMode}, 0, Answered}, "", "Waits for broker 2"},
		"old logs":             {moment{1, uncopied, young, false, returned, hybrids, 0, Answered}, Stalled, "earlier migration|Next: check|Only then|meta.properties|format them again"},
		"no /migration":        {moment{1, "", young, false, first, hybrids, 0, Answered}, Stalled, "have not created /migration|Next: check|format|meta.properties"},
		"no leader is named":   {moment{1, uncopied, young, false, nil, [2]Mode{ZooKeeperMode, ZooKeeperMode}, 0, Refused}, "", "Not known: whether the KRaft controllers have a leader"},
		"no address is known":  {moment{1, uncopied, young, false, nil, [2]Mode{ZooKeeperMode, ZooKeeperMode}, 0, ""}, "", "Next: before you restart a broker|--properties"},
		"the copy runs":        {moment{3001, copying, young, false, first, hybrids, 0, Answered}, "", "Next: wait"},
		"the copy stands":      {moment{3001, copying, old, false, first, hybrids, 0, Answered}, Stalled, "The copy has not advanced"},
		"dual-write":           {moment{3001, copied, old, true, first, hybrids, SyncConfirmed, Answered}, "", "Next: restart broker 1"},
		"not heard yet":        {moment{3001, copied, young, true, first, hybrids, SyncNeverStarted, Answered}, "", "brokers 1, 2 do not hear|Next: wait, and stop no broker"},
		"a change is late":     {moment{3001, copied, old, true, first, hybrids, SyncLagging, Answered}, "", "Next: wait, and stop no broker"},
		"no proof":             {moment{3001, copied, old, true, first, hybrids, SyncUnproven, Answered}, "", "Next: before you restart a broker|--create --topic migration-check-4|--replication-factor 2"},
		"no answer":            {moment{3001, copied, old, true, first, hybrids, SyncQueryFailed, Answered}, "", "Not known: whether broker 1 hears|not:|Next:"},
		"never heard":          {moment{3001, copied, old, true, first, hybrids, SyncNeverStarted, Answered}, MetadataUndelivered, "super.users|Next: stop no broker"},
		"no longer heard":      {moment{3001, copied, old, true, first, [2]Mode{HybridMode, KRaftMode}, SyncOutdated, Answered}, MetadataUndelivered, "broker 1 does not hear|Go back: no"},
		"a failover":           {moment{3001, copied, young, false, next, [2]Mode{HybridMode, KRaftMode}, 0, Answered}, "", "Go back: no|Next: wait"},
		"to one without login": {moment{3001, copied, 30 * time.Second, false, next, hybrids, 0, Answered}, Stalled, "ZooKeeper login|Next: stop no broker"},
		"and kstate's refused": {moment{3001, copied, old, false, nil, hybrids, 0, Refused}, Stalled, "ZooKeeper login|Or none is active"},
		"perhaps finalized":    {moment{3001, copied, old, false, nil, [2]Mode{KRaftMode, KRaftMode}, 0, Refused}, "", "Not known: what the KRaft controllers are doing"},
		"hidden flags":         {moment{3001, copied, old, true, nil, [2]Mode{KRaftMode, KRaftMode}, 0, Refused}, "", "first make sure that controllers 3002, 3003 have the migration flag"},
		"step 3 of a rollback": {moment{3001, copied, old, false, nil, hybrids, 0, NoAnswer}, "", "No KRaft controller answers|Next: kstate migrate back, "},
		"step 5":               {moment{1, "", old, false, nil, hybrids, 0, NoAnswer}, "", "you are back|Next: restart broker 1 without the migration flag"},
		"and a broker is down": {moment{1, "", old, false, nil, [2]Mode{Down, HybridMode}, 0, NoAnswer}, "", "Next: start broker 1 without|controller.listener.names"},
		"step 2, halfway":      {moment{3001, copied, old, true, first, [2]Mode{Down, HybridMode}, SyncConfirmed, Answered}, "", "Go back: yes, but first start broker 1"},
		"no controller starts": {moment{1, "", old, false, nil, [2]Mode{ZooKeeperMode, ZooKeeperMode}, 0, NoAnswer}, "", "none answers: their server.log"},
		"step 6":               {moment{1, "", old, false, nil, [2]Mode{ZooKeeperMode, ZooKeeperMode}, 0, ""}, "", "delete the log directories|meta.properties"},
	} {
		t.Run(name, func(t *testing.T) {
			seen := c.observation()
			firstLook := StatusOf(seen)
			if len(firstLook.Dangers) > 0 {
				t.Errorf("one look shows %v", firstLook.Dangers)
			}
			seen.SuspectedEarlier = firstLook.suspectedNow
			st := StatusOf(seen)
			if got := st.Problems(); c.danger == "" && len(got) > 0 || c.danger != "" && !slices.Equal(got, []Danger{c.danger}) {
				t.Errorf("dangers %v, want %q", got, c.danger)
			}
			inOrder(t, textOf(t, st), c.want)
			if c.danger != "" && st.summary("").Next != st.Next() {
				t.Error("Home has another next step")
			}
		})
	}
}

func TestTheWayBackNeedsTheZooKeeperLogin(t *testing.T) {
	seen := moment{3001, copied, time.Hour, true, &Leader{ID: 3001, Epoch: 4}, hybrids, SyncConfirmed, Answered}.observation()
	seen.LacksLogin = true
	if reason := StatusOf(seen).Back.Reason; !strings.Contains(reason, "--jaas") || strings.Contains(reason, "stop") {
		t.Error(reason)
	}
}

func TestADangerMustLastOnTheDashboard(t *testing.T) {
	s, at := suspicions{}, time.Unix(0, 0)
	s.update([]Danger{Stalled, MetadataUndelivered}, at)
	s.update([]Danger{Stalled}, at.Add(time.Second))
	s.update([]Danger{Stalled, MetadataUndelivered}, at.Add(2*time.Second))
	if got := s.suspectedSince(at.Add(time.Second)); !slices.Equal(got, []Danger{Stalled}) {
		t.Error(got)
	}
}

// listeningBroker knows two brokers, and one partition of each topic. It draws one of these controllers for each
// request, as Kafka does. In turns, two brokers that are asked at once could each get the same one every time.
func listeningBroker(t *testing.T, leaderEpoch int32, controllers ...int32) *fakeNode {
	var n *fakeNode
	n = startNode(t, func(q kmsg.Request, r kmsg.Response) {
		switch r := r.(type) {
		case *kmsg.ApiVersionsResponse:
			knows(r, kmsg.ApiVersions, kmsg.Metadata)
			r.ZkMigrationReady = true
		case *kmsg.MetadataResponse:
			for id := range int32(2) {
				b := kmsg.MetadataResponseBroker{NodeID: id + 1}
				b.Host, b.Port = addressOf(t, n)
				r.Brokers = append(r.Brokers, b)
			}
			r.ClusterID = new("ours")
			r.ControllerID = controllers[rand.IntN(len(controllers))]
			for _, topic := range q.(*kmsg.MetadataRequest).Topics {
				r.Topics = append(r.Topics, kmsg.MetadataResponseTopic{Topic: topic.Topic, Partitions: []kmsg.MetadataResponseTopicPartition{{LeaderEpoch: leaderEpoch}}})
			}
		}
	})
	return n
}

func plainClient(t *testing.T, address string) *client.Client {
	c, err := client.NewReadOnly([]string{address}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestWhatABrokerShowsOfItsController(t *testing.T) {
	for i, c := range []struct {
		broker *fakeNode
		want   MetadataSync
	}{
		{listeningBroker(t, 4, 1, 2), SyncConfirmed},
		{listeningBroker(t, 3, 1, 2), SyncLagging},
		{listeningBroker(t, 3, 1), SyncNeverStarted},
		{listeningBroker(t, 3, -1), SyncNeverStarted},
		{listeningBroker(t, 2, 1, 2), SyncOutdated},
	} {
		if got := queryMetadataSyncAt(t.Context(), plainClient(t, c.broker.address), c.broker.address, &recentChanges{settled: leaderEpochs{"t": {0: 3}}, recent: leaderEpochs{"u": {0: 4}}, created: leaderEpochs{"u": {}}}); got != c.want {
			t.Errorf("%d: %d, want %d", i, got, c.want)
		}
	}
}

func TestNoBrokerMayStopWhileAnotherDoesNotHear(t *testing.T) {
	cluster := inDualWrite(claimZxid + 1)
	for want, broker := range map[string]*fakeNode{"": listeningBroker(t, 0, 1, 2), "broker 2 does not hear": listeningBroker(t, 0, 1)} {
		got, err := AgainstAStop(t.Context(), cluster, plainClient(t, broker.address), []int32{1})
		if err != nil || !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

func TestWhatAnEarlierControllerHasSentAllowsNoStop(t *testing.T) {
	_, err := AgainstAStop(t.Context(), inDualWrite(claimZxid-1), plainClient(t, listeningBroker(t, 0, 1, 2).address), []int32{1})
	if err == nil || !strings.Contains(err.Error(), "kafka-topics.sh") {
		t.Errorf("error: %v", err)
	}
}

func TestADeniedTopicIsNoProof(t *testing.T) {
	told := &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: new("t"), ErrorCode: kerr.TopicAuthorizationFailed.Code}}}
	if got := recentChangesOf(inDualWrite(claimZxid + 1)).metadataSyncOf(told); got != SyncUnproven {
		t.Errorf("hearing %d", got)
	}
}

func TestControllersOfAnotherCluster(t *testing.T) {
	for _, describes := range []bool{true, false} {
		controller := startNode(t, func(q kmsg.Request, r kmsg.Response) {
			switch r := r.(type) {
			case *kmsg.ApiVersionsResponse:
				knows(r, kmsg.ApiVersions, kmsg.DescribeCluster, kmsg.Fetch)
			case *kmsg.DescribeClusterResponse:
				r.ClusterID = "theirs"
				if !describes {
					r.ErrorCode = kerr.ClusterAuthorizationFailed.Code
				}
			case *kmsg.FetchResponse:
				if *q.(*kmsg.FetchRequest).ClusterID != "theirs" {
					r.ErrorCode = kerr.InconsistentClusterID.Code
				}
			}
		})
		theirs := map[bool]string{true: "theirs", false: hiddenID}[describes]
		warning := "controller 3001 at " + controller.address + " has another cluster id (" + theirs + ") than ZooKeeper (ours)|Next: check whether|" +
			"Only if|with cluster id ours|not:|stop the KRaft controllers|restart it"
		for id, want := range map[string]string{"theirs": "wait|not:|another cluster id", "ours": warning} {
			seen := moment{1, uncopied, time.Second, false, nil, hybrids, 0, ""}.observation()
			seen.Quorum.Controllers = Controllers{{ID: 3001, Address: controller.address, Contact: Answered, Flag: new(false)}}
			seen.Cluster.Apply(model.Znode{Path: model.ClusterIDPath, Data: model.EncodeClusterID(id)})
			seen.Quorum.markForeignControllers(t.Context(), plainClient(t, controller.address), id)
			seen.SuspectedEarlier = []Danger{Stalled}
			inOrder(t, textOf(t, StatusOf(seen)), want)
			if against := Back(seen).Obstacle; strings.Contains(against, "stop all") != (id == "theirs") {
				t.Errorf("the way back in cluster %s: %s", id, against)
			}
		}
		takenOver := queryInputs{clusterID: "ours", kraftOwnsController: true, fileSettings: map[string]string{votersSetting: "3001@" + controller.address}}
		err := observeNodesWith(t.Context(), plainClient(t, listeningBroker(t, 0, 1).address), &Observation{}, takenOver)
		inOrder(t, fmt.Sprint(err), controller.address+" has another cluster id")
	}
}

func TestBrokersAreAskedAboutChangesThatHaveHadTime(t *testing.T) {
	const written = 1_700_000_000_000
	for age, want := range map[time.Duration][2]int{time.Second: {0, 0}, 10 * time.Second: {1, 0}, time.Minute: {1, 1}} {
		s := state.NewCluster(state.DefaultConfig())
		s.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{"0":[1]}}`)})
		s.Apply(model.Znode{Path: "/brokers/topics/t/partitions/0/state", Stat: model.Stat{Mtime: written},
			Data: []byte(`{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`)})
		s.Tick(written+age.Milliseconds(), state.DefaultTimeouts, false)
		if w := recentChangesOf(s); len(w.recent) != want[0] || len(w.settled) != want[1] {
			t.Errorf("after %v: %+v", age, w)
		}
	}
}

func TestABrokerThatLacksATopicIsBehind(t *testing.T) {
	told := &kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: new("t"), ErrorCode: int16(model.ErrUnknownTopicOrPartition)}}}
	if !(leaderEpochs{"t": {0: 0}}).areAheadOf(told) {
		t.Error("it is not")
	}
}

func TestControllersOfAFileThatHaveNeverHadALeader(t *testing.T) {
	defer func(d time.Duration) { electionTime = d }(electionTime)
	electionTime = 0
	controller := startNode(t, func(_ kmsg.Request, r kmsg.Response) {
		switch r := r.(type) {
		case *kmsg.ApiVersionsResponse:
			knows(r, kmsg.ApiVersions, kmsg.DescribeQuorum)
		case *kmsg.DescribeQuorumResponse:
			r.ErrorCode = int16(model.ErrUnknownServerError)
		}
	})
	given := map[string]string{votersSetting: "3001@" + controller.address, quorumBootstrapSetting: controller.address}
	if q := AskQuorum(t.Context(), plainClient(t, controller.address), nil, given, nil); !q.Leaderless || len(q.Controllers) != 1 {
		t.Errorf("%+v", q)
	}
}

func TestNoBrokerMayStopWhileAnotherDoesNotAnswer(t *testing.T) {
	cluster := inDualWrite(claimZxid + 1)
	cluster.Apply(model.Znode{Path: "/brokers/ids/3", Stat: model.Stat{EphemeralOwner: 1},
		Data: []byte(`{"version":2,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"]}`)})
	brokers := plainClient(t, listeningBroker(t, 0, 1, 2).address)
	if _, err := AgainstAStop(t.Context(), cluster, brokers, []int32{1}); err == nil || !strings.Contains(err.Error(), "whether broker 3 hears") {
		t.Error(err)
	}
	if against, err := AgainstAStop(t.Context(), cluster, brokers, []int32{3}); against != "" || err != nil {
		t.Errorf("the silent one itself: %q, %v", against, err)
	}
}

func TestBrokersOfAnotherClusterAreRefused(t *testing.T) {
	address := listeningBroker(t, 0, 1).address
	err := observeNodesWith(t.Context(), plainClient(t, address), &Observation{}, queryInputs{clusterID: "staging"})
	inOrder(t, fmt.Sprint(err), address+"|another cluster id (ours) than ZooKeeper (staging)")
}

func TestAnEarlierTopicOfTheSameNameIsNoProof(t *testing.T) {
	cluster := inDualWrite(claimZxid + 1)
	cluster.Apply(model.Znode{Path: "/brokers/topics/t", Stat: model.Stat{Czxid: claimZxid + 2},
		Data: []byte(`{"version":3,"topic_id":"MkU3OEVBNTcwNTJENDM2Qg","partitions":{"0":[1]}}`)})
	against, err := AgainstAStop(t.Context(), cluster, plainClient(t, listeningBroker(t, 0, 1, 2).address), []int32{1})
	if against == "" && err == nil {
		t.Error("broker 1 may be stopped")
	}
}
