package wire

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// mixedCluster has topics in all the shapes that Metadata tells apart.
func mixedCluster() Cluster {
	c := model.NewCluster()
	put := func(id int32, listeners ...string) {
		b := model.Broker{ID: id}
		for _, l := range listeners {
			b.Endpoints = append(b.Endpoints, model.Endpoint{Listener: l, Protocol: "PLAINTEXT", Host: fmt.Sprintf("b%d", id), Port: 9092})
		}
		c.PutBroker(b)
	}
	put(1, "PLAINTEXT", "INTERNAL")
	put(2, "PLAINTEXT", "INTERNAL")
	put(3, "INTERNAL")
	topic := func(name string, id byte, leaders ...int32) {
		c.AddTopic(name)
		c.PutTopicID(name, model.Uuid{id})
		for n, leader := range leaders {
			tp := model.TP(name, int32(n))
			c.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2, 3}})
			if leader != -9 {
				c.PutLeadership(tp, leadership(leader, 1, []int32{1, 2}, 0))
			}
		}
	}
	topic("fine", 1, 1)
	topic("leaderless", 2, -1)
	topic("elsewhere", 3, 3)
	topic("new", 4, -9, -9)
	topic("half", 5, -9, 2)
	topic("queued", 6, 1)
	c.QueueTopicDeletion("queued")
	topic("__consumer_offsets", 7, 1)
	c.PutReplicaState(model.Replica{TopicPartition: model.TP("fine", 0), Broker: 2}, model.OnlineReplica)
	c.SetOfflineDir(model.Replica{TopicPartition: model.TP("fine", 0), Broker: 2}, true)
	c.SetShuttingDown(1, true)
	self := model.Broker{ID: 1001, Rack: "r", Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "kstate", Port: 1}}}
	return Cluster{View: c.Freeze(), ControllerID: 1001, Self: &self}
}

// describe writes a Metadata answer down, one line for each thing in it.
func describe(r *kmsg.MetadataResponse) string {
	var b strings.Builder
	for _, n := range r.Brokers {
		fmt.Fprintf(&b, "%d=%s:%d ", n.NodeID, n.Host, n.Port)
	}
	fmt.Fprintf(&b, "controller %d", r.ControllerID)
	for _, t := range r.Topics {
		name := "-"
		if t.Topic != nil {
			name = *t.Topic
		}
		fmt.Fprintf(&b, "\n%s id=%d error=%d", name, t.TopicID[0], t.ErrorCode)
		if t.IsInternal {
			b.WriteString(" internal")
		}
		for _, p := range t.Partitions {
			fmt.Fprintf(&b, "; %d leader=%d error=%d offline=%v", p.Partition, p.Leader, p.ErrorCode, p.OfflineReplicas)
		}
	}
	return b.String()
}

func byName(names ...string) *kmsg.MetadataRequest {
	q := kmsg.NewPtrMetadataRequest()
	q.Topics = []kmsg.MetadataRequestTopic{}
	for _, n := range names {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = &n
		q.Topics = append(q.Topics, t)
	}
	return q
}

const mixedBrokers = "1=b1:9092 2=b2:9092 1001=kstate:1 controller 1001"

func TestMetadataOfTopics(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.Cluster = mixedCluster })
	c := ts.connect()
	all := kmsg.NewPtrMetadataRequest()
	byID := kmsg.NewPtrMetadataRequest()
	for _, id := range []byte{1, 6, 99, 1} {
		q := kmsg.NewMetadataRequestTopic()
		q.TopicID = [16]byte{id}
		byID.Topics = append(byID.Topics, q)
	}
	everything := "\n__consumer_offsets id=7 error=0 internal; 0 leader=1 error=0 offline=[1]" +
		"\nelsewhere id=3 error=0; 0 leader=-1 error=72 offline=[1]" +
		"\nfine id=1 error=0; 0 leader=1 error=0 offline=[1 2]" +
		"\nhalf id=5 error=0; 1 leader=2 error=0 offline=[1]" +
		"\nleaderless id=2 error=0; 0 leader=-1 error=5 offline=[1]"
	for name, x := range map[string]struct {
		q       *kmsg.MetadataRequest
		version int16
		want    string
	}{
		"all":                 {all, 12, everything},
		"none":                {byName(), 12, ""},
		"version 0: all":      {byName(), 0, ""}, // checked below
		"listener not found":  {byName("elsewhere"), 5, "\nelsewhere id=0 error=0; 0 leader=-1 error=5 offline=[1]"},
		"unknown and invalid": {byName("nope", "no/pe", "new", "queued", "nope", "__transaction_state"), 12, "\nnope id=0 error=3\nno/pe id=0 error=17\nnew id=0 error=3\nqueued id=0 error=3\n__transaction_state id=0 error=3 internal"},
		"by id":               {byID, 12, "\nfine id=1 error=0; 0 leader=1 error=0 offline=[1 2]\n- id=6 error=100\n- id=99 error=100"},
		"by id, too early":    {byID, 11, ""}, // checked below
	} {
		got := describe(ask[*kmsg.MetadataResponse](c, x.q, x.version))
		switch name {
		case "version 0: all":
			if n := strings.Count(got, "\n"); n != 5 {
				t.Errorf("%s: %s", name, got)
			}
		case "by id, too early":
			if !strings.HasPrefix(got, "controller -1\n id=1 error=42") || strings.Count(got, "error=42") != 4 {
				t.Errorf("%s: %s", name, got)
			}
		default:
			if got != mixedBrokers+x.want {
				t.Errorf("%s:\n%s\nwant\n%s", name, got, mixedBrokers+x.want)
			}
		}
	}
}

// Another listener name shows other brokers.
func TestMetadataIsOfTheListener(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.Cluster = mixedCluster })
	addr, err := ts.Listen("127.0.0.1:0", "INTERNAL", nil)
	if err != nil {
		t.Fatal(err)
	}
	ts.addr = addr.String()
	c := ts.connect()
	got := describe(ask[*kmsg.MetadataResponse](c, byName("elsewhere"), 12))
	if want := "1=b1:9092 2=b2:9092 3=b3:9092 controller 1001\nelsewhere id=3 error=0; 0 leader=3 error=0 offline=[1]"; got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
	d := ask[*kmsg.DescribeClusterResponse](c, kmsg.NewPtrDescribeClusterRequest(), 1)
	if len(d.Brokers) != 3 || d.ControllerID != -1 { // the controller has no such listener
		t.Errorf("cluster %+v", d)
	}
}

func TestClusterIsDescribed(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.Cluster = mixedCluster })
	c := ts.connect()
	d := ask[*kmsg.DescribeClusterResponse](c, kmsg.NewPtrDescribeClusterRequest(), 1)
	if d.ControllerID != 1001 || len(d.Brokers) != 3 || d.Brokers[2].Host != "kstate" || d.Brokers[2].Rack == nil || *d.Brokers[2].Rack != "r" || d.EndpointType != 1 {
		t.Errorf("cluster %+v", d)
	}
	for endpointType, want := range map[int8]model.KafkaError{2: 114, 3: 115} {
		q := kmsg.NewPtrDescribeClusterRequest()
		q.EndpointType = endpointType
		if d := ask[*kmsg.DescribeClusterResponse](c, q, 1); model.KafkaError(d.ErrorCode) != want || d.ErrorMessage == nil {
			t.Errorf("endpoint type %d: %+v", endpointType, d)
		}
	}
}

func TestWithoutAViewOfBrokersClientsGetNoAnswer(t *testing.T) {
	for _, view := range []*model.View{nil, model.NewCluster().Freeze()} {
		t.Run(fmt.Sprint("view ", view != nil), func(t *testing.T) {
			ts := newTestServer(t, func(o *ServerOptions) {
				o.Cluster = func() Cluster { return Cluster{View: view, Self: &model.Broker{ID: 1000}} }
			})
			for _, key := range []kmsg.Key{kmsg.Metadata, kmsg.DescribeCluster, kmsg.ApiVersions, kmsg.FindCoordinator,
				kmsg.InitProducerID, kmsg.AlterUserSCRAMCredentials} {
				c := ts.connect()
				c.send(key.Request(), 0, 1)
				if f := c.read(); f != nil {
					t.Errorf("%s is answered %x", key.Name(), f)
				}
			}
			ts.connect().send(kmsg.NewPtrAlterPartitionRequest(), 0, 1)
			take(t, ts.asked, "question for the controller")
		})
	}
}
