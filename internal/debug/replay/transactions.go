package replay

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// openTransactions opens ZooKeeper's snapshots and transaction logs as a Recording.
func openTransactions(ctx context.Context, opt PastOptions) (*Recording, error) {
	p, err := source.OpenDataDir(opt.Data, opt.Chroot, opt.At)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(p.Roots, p.Chroot) && (opt.At == "" || len(p.Roots) > 0) {
		return nil, fmt.Errorf("%s has no cluster under %s%s: pass --chroot", p, max(p.Chroot, "/"), p.Elsewhere())
	}
	span, err := source.SpanOf(p.Dir, opt.From, opt.To)
	if err != nil {
		return nil, err
	}
	dir, chroot, opens := p.Dir, p.Chroot, p.Moment.Zxid
	r := &Recording{Source: &Source{Name: dir.String(), Mode: model.TraceMode, ctx: ctx}}
	if from, _, _ := source.ParseRange(source.LatestIn(dir), opt.From, opt.To); opt.Only != "" && from != nil && !from.IsZxid {
		span.From, r.Span.From = max(1, span.From-1), from.Time.UnixMilli() // the span itself may have no transaction to begin with
	}
	r.Play = func(player *Player) error {
		t := &transactions{describer: describer{chroot: chroot, brokerBySession: map[int64]int32{}}, player: player, derive: opt.Derive, only: opt.Only}
		return t.play(dir, span, opens, opt.MaxTransactions)
	}
	r.At, _, err = source.ParseRange(source.LatestIn(dir), opt.At, "")
	return r, err
}

// transactions feeds one Kafka cluster's ZooKeeper transactions to a Player.
type transactions struct {
	describer
	player *Player
	derive bool
	only   string
	state  *datadir.State // another one after a gap
	znodes *Znodes
	// The last transaction waits for the next one: then the state shows what it has done.
	waiting model.Record
	zxid    int64
}

// play replays the transactions in span s. The int64 argument is the zxid at which the dashboard
// will open. The last argument, if positive, limits the number of successful writes played up to
// that zxid, and play skips the oldest. Transactions after that zxid are always played.
func (t *transactions) play(dir *datadir.Dir, s source.Span, opens int64, most int) error {
	var wanted []int64
	if s.Late {
		t.player.Doubt(string(datadir.Missing), fmt.Sprintf("the logs begin only at %s", dir.First))
	}
	skipped := false
	err := dir.Replay(s.From, s.To, func(x *datadir.Txn) {
		if t.noteBrokerSession(x); most > 0 && x.Zxid <= opens && !x.Failed && len(x.Ops) > 0 {
			wanted = append(wanted[max(0, len(wanted)+1-most):], x.Zxid)
		}
	}, func(step datadir.Step) error {
		switch t.flush(); {
		case step.Doubt != nil:
			t.player.Doubt(string(step.Doubt.Kind), step.Doubt.String())
		case most == 0 || len(wanted) < most || step.Txn.Zxid >= wanted[0]:
			t.take(&step)
		case !skipped:
			skipped = true
			t.player.Doubt(string(datadir.Cut), Earlier)
		}
		return t.player.Err()
	})
	t.flush()
	t.znodes.Close()
	return err
}

func (t *transactions) take(s *datadir.Step) {
	if s.Before != t.state {
		t.znodes.Close()
		t.state = s.Before
		start := znodes.New()
		t.state.Tree.Walk(max(t.chroot, "/"), func(path string, _ *znodes.Node) bool {
			if path, ok := t.own(path); ok {
				start.Apply(new(t.znode(path)))
			}
			return true
		})
		if t.znodes = t.player.Begin(start, s.Txn.Time, t.derive && s.Whole); !s.Whole {
			t.player.Doubt(string(datadir.Missing), "no snapshot has the tree before "+source.Hex(s.Txn.Zxid)+", so only what is written from there on is shown")
		}
	}
	paths := slices.Clone(s.Txn.Ephemeral)
	for _, op := range s.Txn.Ops {
		if op.Type != datadir.Check && !s.Txn.Failed {
			paths = append(paths, op.Path)
		}
	}
	w := &model.Written{}
	for _, path := range paths {
		if path, ok := t.own(path); ok && !slices.Contains(w.Paths, path) {
			w.Paths = append(w.Paths, path)
		}
	}
	if w.Paths == nil {
		return
	}
	if x := t.describe(s); x != nil {
		w.Who, w.What, w.Zxid, w.Session = x.Who(), x.Text(), x.Zxid, x.Session
		t.waiting, t.zxid = model.Record{At: x.At, Input: w, Inferred: x.Doubt != ""}, s.Txn.Zxid
	}
}

// own strips the chroot from path and reports whether the path names a Kafka znode that should be
// replayed. It excludes the znodes of old ZooKeeper-based consumers, which are written so often
// that they would obscure everything else.
func (t *transactions) own(path string) (string, bool) {
	path, ok := model.StripChroot(t.chroot, path)
	if t.only != "" {
		return path, ok && path == t.only
	}
	kind := model.ParsePath(path).Kind
	return path, ok && kind != model.ConsumersZnode && (kind > model.RootZnode || strings.HasPrefix(path, model.BrokersPath+"/"))
}

func (t *transactions) znode(path string) model.Znode {
	z := t.state.Tree.Znode(t.chroot + path)
	z.Path, z.Stat.EphemeralOwner = path, datadir.Session(&znodes.Node{Owner: z.Stat.EphemeralOwner})
	return z
}

func (t *transactions) flush() {
	w, ok := t.waiting.Input.(*model.Written)
	if !ok {
		return
	}
	var changes []model.Znode
	for _, path := range w.Paths {
		changes = append(changes, t.znode(path))
	}
	t.znodes.Write(t.waiting, t.zxid, changes)
	t.waiting = model.Record{}
}
