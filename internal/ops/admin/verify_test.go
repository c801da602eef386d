package admin

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// sent is a plan as if it had just been sent, after the transaction zxid.
func (s *stage) sent(p *Plan, zxid int64) *sentWrite {
	return &sentWrite{conn: s.conn, plan: p, at: time.Now(), session: s.conn.State(), zxid: zxid}
}

func (s *stage) verdictOf(w *sentWrite) verdict {
	found := make(chan verdict, 1)
	w.awaitVerdict(s.t.Context(), found)
	return <-found
}

func (s *stage) verdictOn(p *Plan, zxid int64) verdict { return s.verdictOf(s.sent(p, zxid)) }

func TestVerdictIsNotMisledByOtherClients(t *testing.T) {
	otherRequest := server.Create("/admin/other", nil, 0)
	create := creates(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}})
	config := server.Create("/config/topics/new", model.EncodeConfig(nil), 0)
	topic := func(data string) server.Op { return server.Create("/brokers/topics/new", []byte(data), 0) }
	for name, c := range map[string]struct {
		plan  planning
		since []server.Op
		want  verdict
	}{
		"another deletion":     {deletes("t"), []server.Op{server.Create("/admin/delete_topics/u", nil, 0)}, unclear},
		"another election":     {elects("t"), []server.Op{otherRequest}, unclear},
		"another reassignment": {moves(to("u", 0, 1)), []server.Op{otherRequest}, unclear},
		"a leader rebalance":   {elects("t"), []server.Op{server.Set(stateOfT0, []byte(ledBy(1, "1,2")), -1)}, notApplied},
		"only the config":      {create, []server.Op{config}, notApplied},
		"another topic id":     {create, []server.Op{config, topic(`{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAQ","partitions":{"0":[1]}}`)}, unclear},
		"other replicas":       {create, []server.Op{config, topic(`{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAACQ","partitions":{"0":[2]}}`)}, unclear},
		"our topic, rewritten": {create, []server.Op{config, topic(`{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAACQ","partitions":{"0":[1]}}`)}, applied},
	} {
		s := newStage(t, world())
		w := s.sent(s.plan(c.plan), s.conn.Zxid())
		for _, op := range c.since {
			s.apply(op)
		}
		if got := s.verdictOf(w); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestVerdictWaitsForAWriteThatMayStillArrive(t *testing.T) {
	s := newStage(t, world())
	w := s.sent(s.plan(deletes("t")), s.conn.Zxid())
	w.session.SessionID++ // kstate has given that one up
	s.syncs.Store(0)
	time.AfterFunc(3*rereadInterval, func() { s.store.Apply(0, server.Create(model.DeleteTopicPath("t"), nil, 0)) })
	if got := s.verdictOf(w); got != applied || s.syncs.Load() == 0 {
		t.Errorf("verdict %d after %d syncs", got, s.syncs.Load())
	}
}

func TestVerdictDoesNotTakeAnExpiredKstateForAMove(t *testing.T) {
	s := newStage(t, world(model.ControllerPath, string(model.EncodeOutsider(1000, 1))))
	w := s.sent(s.plan((*Planner).MoveController), s.conn.Zxid())
	w.session.SessionID++
	w.session.Timeout = 0
	s.apply(server.Delete(model.ControllerPath, -1))
	if got := s.verdictOf(w); got != unclear {
		t.Errorf("verdict %d", got)
	}
}

func TestClosingRecordsAWriteWhoseOutcomeIsUnknown(t *testing.T) {
	r := newConfirmedRun(t, world(), deletes("t"))
	cut := make(chan struct{})
	r.onWrite.Store(new(func() server.Verdict {
		close(cut)
		return server.Verdict{DropReply: true}
	}))
	go r.operation.Write()
	<-cut
	r.operation.admin.Close()
	if log := r.records(); len(log) != 2 || !strings.Contains(log[1].Outcome, "can't tell") {
		t.Errorf("%+v", log)
	}
}
