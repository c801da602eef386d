package replay

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestAReorderIsOneEvent(t *testing.T) {
	topic := func(replicas string) model.Znode {
		return model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[` + replicas + `]}}`)}
	}
	leader := func(id string) model.Znode {
		return model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)),
			Data: []byte(`{"controller_epoch":1,"leader":` + id + `,"version":1,"leader_epoch":1,"isr":[1,2]}`)}
	}
	s := &Source{Mode: model.TraceMode, Play: func(p *Player) error {
		tree := znodes.New()
		tree.Apply(new(topic("1,2")))
		tree.Apply(new(leader("1")))
		z := p.Begin(tree, 1, true)
		defer z.Close()
		for i, c := range []model.Znode{topic("2,1"), leader("2")} {
			zxid := int64(i + 1)
			z.Write(model.Record{At: 2000 * zxid, Input: &model.Written{Paths: []string{c.Path}}}, zxid, []model.Znode{c})
		}
		return nil
	}}
	l, err := s.Load(Span{}, 1<<20, func(*Entry) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	if all := l.Frame.History.Episodes; all.Len() != 1 || all.At(0).Input.String() != "replicas of 1 topic reordered: 1 leader moved" {
		t.Errorf("%d events, first: %v", all.Len(), all.At(0).Input)
	}
}
