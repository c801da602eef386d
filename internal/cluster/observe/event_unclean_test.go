package observe

import (
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

func TestAnUncleanElectionIsTold(t *testing.T) {
	s, l := withController(t)
	tp := model.TP("lossy", 0)
	path := model.TopicPartitionStatePath(tp)
	s.write(server.Create("/brokers/topics/lossy", []byte(`{"version":1,"partitions":{"0":[8,9]}}`), 0))
	s.write(server.Create("/brokers/topics/lossy/partitions", nil, 0))
	s.write(server.Create("/brokers/topics/lossy/partitions/0", nil, 0))
	s.write(server.Create(path, []byte(`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[8]}`), 0))
	l.find(t, "its state", func(e Event) bool { return e.Path == path })
	s.write(server.Set(path, []byte(`{"controller_epoch":1,"leader":9,"version":1,"leader_epoch":2,"isr":[9]}`), server.AnyVersion))
	e := l.find(t, "the election", func(e Event) bool { return e.Type == UncleanEvent })
	if e.Topic != tp.Topic || *e.Leader != 9 || !slices.Equal(e.ISR, []int32{8}) {
		t.Errorf("told %+v", e)
	}
}
