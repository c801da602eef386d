package probe

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// franz-go's table of versions is the reference.
func TestTheReleaseOfABroker(t *testing.T) {
	for _, release := range strings.Fields("0.11.0 1.0 1.1 2.0 2.1 2.2 2.3 2.4 2.5 2.6 2.7 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9") {
		versions := kmsg.NewPtrApiVersionsResponse()
		kversion.FromString(release).EachMaxKeyVersion(func(key, version int16) {
			versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})
		want := release
		if release == "3.5" || release == "3.6" {
			want = "3.5 to 3.6"
		}
		if have := releaseOf(versions).String(); have != want {
			t.Errorf("%s is taken for %s", release, have)
		}
	}
}

// roundOf has brokers with three listeners, and topics t0, t1, ... of 100 partitions. The last was written last.
func roundOf(p *Prober, brokers, topics int) (*round, *state.Snapshot) {
	snap := state.NewSnapshot("")
	for id := range int32(brokers) {
		b := model.Broker{Endpoints: []model.Endpoint{{Listener: "SECURE", Protocol: "SSL", Host: "b", Port: 100 + id},
			{Listener: "INTERNAL", Protocol: "PLAINTEXT", Host: "b", Port: 200 + id}, {Listener: "CLIENT", Protocol: "PLAINTEXT", Host: "b", Port: 300 + id}}}
		snap.Apply(model.Znode{Path: model.BrokerIDPath(id), Data: model.EncodeBroker(&b, 5, -1, 0)})
	}
	a := model.TopicAssignment{Version: 3}
	for n := range int32(100) {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{0}}})
	}
	for i := range topics {
		snap.Apply(model.Znode{Path: model.TopicPath(fmt.Sprint("t", i)), Data: model.EncodeTopic(a), Stat: model.Stat{Mzxid: int64(i + 1)}})
	}
	cluster := state.ClusterOf(snap)
	r := &round{Prober: p, cluster: cluster, view: cluster.View()}
	for id := range int32(brokers) {
		r.brokers = append(r.brokers, &broker{id: id})
	}
	return r, snap
}

func TestALargeClusterIsSampled(t *testing.T) {
	r, snap := roundOf(&Prober{}, 30, 70)
	byBroker, sampled := r.sampleTopics(snap)
	asked := map[string]int{}
	for _, topics := range byBroker {
		for _, topic := range topics {
			asked[topic]++
		}
	}
	for i := range 70 {
		want := 1
		if i >= 60 { // the newest 1,000 partitions
			want = 30
		}
		if have := asked[fmt.Sprint("t", i)]; have != want || !sampled {
			t.Errorf("%d brokers are asked about t%d, want %d; sampled: %v", have, i, want, sampled)
		}
	}
	r.Everything = true
	if byBroker, sampled = r.sampleTopics(snap); sampled || len(byBroker[7]) != 70 || !slices.Equal(byBroker[7], byBroker[8]) {
		t.Errorf("asked about everything, broker 7 gets %d topics", len(byBroker[7]))
	}
}

func TestTheChoiceOfAListener(t *testing.T) {
	plain, tls, sasl := security.Channel{Protocol: security.Plaintext}, security.Channel{Protocol: "SSL"}, security.Channel{Protocol: "SASL_SSL"}
	for _, test := range []struct {
		p    Prober
		want string
	}{
		{Prober{Channel: plain}, "INTERNAL"},
		{Prober{Channel: tls}, "SECURE"},
		{Prober{Channel: plain, Listener: "client"}, "CLIENT"},
		{Prober{Channel: plain, Bootstrap: []string{"b:301"}}, "CLIENT"},
		{Prober{Channel: plain, Listener: "SECURE"}, "listener SECURE uses SSL, and kstate PLAINTEXT"},
		{Prober{Channel: plain, Listener: "OTHER"}, "the brokers have no listener OTHER; they have SECURE (SSL), INTERNAL (PLAINTEXT), CLIENT (PLAINTEXT)"},
		{Prober{Channel: sasl}, "the brokers have no listener with SASL_SSL"},
		{Prober{Channel: sasl, NoChannel: errors.New("no JAAS file")}, "no JAAS file"},
	} {
		r, _ := roundOf(&test.p, 2, 0)
		have, _, err := r.chooseListener(t.Context())
		if err != nil {
			have = err.Error()
		}
		if !strings.HasPrefix(have, test.want) {
			t.Errorf("%+v: %s, want %s", test.p, have, test.want)
		}
	}
}

func TestFollowersAreMeasuredIfALeaderHidesItsHighWatermark(t *testing.T) {
	b, tp := &broker{current: newObservation()}, model.TP("t", 0)
	b.logEntry(tp).End = 4
	b.recordHighWatermark(tp, &kmsg.ListOffsetsResponseTopicPartition{ErrorCode: int16(errOffsetNotAvailable)})
	p, known := b.position(tp)
	for end, want := range map[int64]bool{3: false, 4: true} {
		if d := (followerLag{end, p.End, p.HighWatermark}); !known || d.isCaughtUp() != want {
			t.Errorf("%+v, known: %t", d, known)
		}
	}
}
