package admin

import (
	"context"
	"kstate/internal/cluster/state"
	"kstate/model"
	"time"
)

// attentiveEngine keeps the znodes that it takes for the operator's.
type attentiveEngine struct {
	Engine
	refusal error
	own     []string
}

func (e *attentiveEngine) AnnounceWrite(_ context.Context, created []string, _ time.Time) error {
	e.own = created
	return e.refusal
}

func (e *attentiveEngine) RetractWrite([]string) { e.own = nil }

func change(s *state.Cluster, path, data string, czxid int64) {
	z := model.Znode{Path: path, Missing: data == absent}
	if !z.Missing {
		z.Data, z.Stat = []byte(data), model.Stat{Czxid: czxid, EphemeralOwner: 1}
	}
	s.Apply(z)
}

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
