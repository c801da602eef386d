package state

import (
	"testing"

	"kstate/model"
)

// halfDeleted has the topic t on brokers 1 to 3. Broker 3 is down, and the others say that they have no log.
func halfDeleted() *Snapshot {
	const broker = `{"version":1,"jmx_port":-1,"host":"h","port":1}`
	s := NewSnapshot("")
	for path, data := range map[string]string{
		"/brokers/ids/1": broker, "/brokers/ids/2": broker, "/admin/delete_topics": "",
		"/brokers/topics/t": `{"version":1,"partitions":{"0":[1,2,3],"1":[3]}}`,
	} {
		s.Apply(model.Znode{Path: path, Data: []byte(data)})
	}
	putStateOfT(s, 0, model.NoLeader, 2)
	putStateOfT(s, 1, model.NoLeader, 3)
	s.Brokers.Brokers = map[int32]*BrokerAnswer{}
	for _, b := range ClusterOf(s).View().Brokers() {
		s.Brokers.Brokers[b.ID] = &BrokerAnswer{Epoch: b.Epoch, Contact: Answered, Logs: map[string][]Log{}}
	}
	return s
}

func putStateOfT(s *Snapshot, partition, leader int32, isr ...int32) {
	l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}}
	s.Apply(model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", partition)), Data: model.EncodePartitionState(l)})
}

func withEmptyLogs(s *Snapshot) {
	for _, b := range s.Brokers.Brokers {
		b.Logs["t"] = []Log{{}}
	}
	s.Brokers.ControllerEpoch = ClusterOf(s).View().Epoch
	s.Brokers.Disputes = []ReportedPartition{{Observed: Observed{Topic: "t"}, Missing: true}}
}

func TestHalfDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Snapshot)
		want   Verdict
	}{
		"the logs are gone":            {func(*Snapshot) {}, Yes},
		"a failover has made new logs": {withEmptyLogs, Yes},
		"brokers were not queried":     {func(s *Snapshot) { s.Brokers = BrokerAnswers{} }, Undecided},
		"a broker is silent":           {func(s *Snapshot) { s.Brokers.Brokers[1].Contact = Silent }, Undecided},
		"a directory has failed":       {func(s *Snapshot) { s.Brokers.Brokers[1].Dirs = []LogDir{{Failed: true}} }, Undecided},
		"another replica has its log":  {func(s *Snapshot) { s.Brokers.Brokers[1].Logs["t"] = []Log{{}} }, Undecided},
		"the ISR has its log":          {func(s *Snapshot) { s.Brokers.Brokers[2].Logs["t"] = []Log{{}} }, No},
		"the ISR is down":              {func(s *Snapshot) { putStateOfT(s, 0, model.NoLeader, 3) }, No},
		"the ISR is down, and the brokers have forgotten t": {func(s *Snapshot) {
			putStateOfT(s, 0, model.NoLeader, 3)
			withEmptyLogs(s)
		}, Yes},
		"the ISR has gone down since": {func(s *Snapshot) {
			s.Znodes.Remove(model.BrokerIDPath(2))
			withEmptyLogs(s)
		}, Yes},
		"the ISR has not shrunk":      {func(s *Snapshot) { putStateOfT(s, 0, model.NoLeader, 1, 2) }, No},
		"a partition kept its leader": {func(s *Snapshot) { putStateOfT(s, 1, 3, 3) }, No},
		"the marker exists":           {func(s *Snapshot) { s.Apply(model.Znode{Path: model.DeleteTopicPath("t")}) }, No},
	} {
		s := halfDeleted()
		c.change(s)
		got, listed := ClusterOf(s).HalfDeleted()["t"]
		if !listed {
			got = No
		}
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
