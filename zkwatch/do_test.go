package zkwatch

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

func TestFencedWrites(t *testing.T) {
	l := newLab(t)
	l.seed("/controller_epoch=1", "/brokers/topics/t/partitions/0/state=a", "/brokers/topics/t/partitions/1/state=b")
	c := l.connect(Options{Gate: Controller()})
	s0, s1 := "/brokers/topics/t/partitions/0/state", "/brokers/topics/t/partitions/1/state"
	fenced := func(epoch int32, ops ...model.Op) model.Result {
		k := call(ops...)
		k.Fenced, k.Epoch = true, epoch
		return c.Do(k)
	}
	r := fenced(0, set(s0, "x", 0), set(s1, "y", 7), create("/brokers/topics/t/partitions", ""), remove("/admin/delete_topics/t", -1))
	wantCodes(t, r, "OK BADVERSION NODEEXISTS NONODE")
	if r.Ops[0].Stat.Version != 1 {
		t.Errorf("stat of the set %+v", r.Ops[0].Stat)
	}
	for _, line := range l.asked() {
		if strings.HasPrefix(line, "multi ") && !strings.HasPrefix(line, "multi check:/controller_epoch ") {
			t.Errorf("a write without its fence: %s", line)
		}
	}
	l.set("/controller_epoch", "2")
	wantCodes(t, fenced(0, set(s0, "z", 1), get(s0)), "BADVERSION/RUNTIMEINCONSISTENCY OK")
	l.remove("/controller_epoch")
	wantCodes(t, fenced(1, set(s0, "z", 1)), "NONODE/RUNTIMEINCONSISTENCY")
	if data, _, _ := l.store.Get(s0); string(data) != "x" {
		t.Errorf("state is %q", data)
	}
}

func TestElectionIsOneTransaction(t *testing.T) {
	l := newLab(t)
	l.seed("/controller_epoch=0", "/brokers/ids")
	c := l.connect(Options{Gate: Controller()})
	elect := func(version int32) model.Result {
		controller := create("/controller", "me")
		controller.Ephemeral = true
		k := call(controller, set("/controller_epoch", "1", version))
		k.Atomic = true
		return c.Do(k)
	}
	wantCodes(t, elect(5), "OK BADVERSION")
	if _, _, code := l.store.Get("/controller"); code != server.NoNode {
		t.Fatalf("/controller after a refused election: %v", code)
	}
	r := elect(0)
	wantCodes(t, r, "OK OK")
	if owner := r.Ops[0].Stat.EphemeralOwner; owner != c.State().SessionID || owner == 0 {
		t.Errorf("owner 0x%x, session 0x%x", owner, c.State().SessionID)
	}
	st, _ := l.store.Exists("/controller")
	if r.Ops[0].Stat.Czxid != st.Czxid || r.Ops[1].Stat.Version != 1 {
		t.Errorf("stats %+v", r.Ops)
	}
	wantCodes(t, elect(1), "NODEEXISTS RUNTIMEINCONSISTENCY")
}

// A broker registers with a create with null data and then a set, in one transaction. So
// its znode has version 1, and its epoch is the czxid in the Stat of the set.
func TestNullCreateThenSetInOneTransaction(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/ids")
	gate := Admin()
	c := l.connect(Options{Gate: gate})
	ops := []model.Op{{Kind: model.OpCreate, Path: "/brokers/ids/1", Ephemeral: true}, set("/brokers/ids/1", "{}", 0)}
	if err := gate.Permit(ops...); err != nil {
		t.Fatal(err)
	}
	k := call(ops...)
	k.Atomic = true
	r := c.Do(k)
	wantCodes(t, r, "OK OK")
	st, _ := l.store.Exists("/brokers/ids/1")
	if st.Version != 1 || r.Ops[1].Stat.Czxid != st.Czxid {
		t.Errorf("stat %+v, of the result %+v", st, r.Ops[1].Stat)
	}
}

// A config may only be written while the controller is still the one that was read before.
func TestATransactionMayCheckAnotherZnode(t *testing.T) {
	l := newLab(t)
	l.seed("/controller", "/config", "/config/topics", "/config/topics/a")
	c := l.connect(Options{Gate: Controller()})
	write := func(version int32) model.Result {
		return c.Do(&model.Call{Purpose: "set_config", Atomic: true, Ops: []model.Op{
			{Kind: model.OpCheck, Path: "/controller", Version: version}, set("/config/topics/a", "new", -1)}})
	}
	wantCodes(t, write(0), "OK OK")
	wantCodes(t, write(7), "BADVERSION RUNTIMEINCONSISTENCY")
}

func TestOperationWithoutARequestChangesNothing(t *testing.T) {
	const path = "/brokers/topics/orders"
	for name, kind := range map[string]model.OpKind{
		"a check outside a transaction": model.OpCheck,
		"an undefined kind":             model.OpCheck + 1,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.seed(path)
			c := l.connect(Options{Gate: Controller()})

			result := c.Do(call(model.Op{Kind: kind, Path: path}, exists(path)))

			wantCodes(t, result, "BADARGUMENTS OK")
		})
	}
}

func TestWritesLeaveInOrder(t *testing.T) {
	l := newLab(t)
	l.seed("/controller_epoch=1", "/brokers/topics")
	c := l.connect(Options{Gate: Controller()})
	k := &model.Call{Purpose: "create", Fenced: true}
	for i := range 300 {
		k.Ops = append(k.Ops, create(fmt.Sprintf("/brokers/topics/t%03d", i), "x"))
	}
	r := c.Do(k)
	var last int64
	for i, o := range r.Ops {
		if o.Code != model.CodeOK || o.Stat.Czxid <= last {
			t.Fatalf("op %d: %s, zxid %d after %d", i, o.Code, o.Stat.Czxid, last)
		}
		last = o.Stat.Czxid
	}
}

func TestWhatCannotBeSent(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics")
	log := newStream[string]()
	c := l.connect(Options{Gate: Controller(), Log: log.put})
	wantCodes(t, c.Do(call(create("/brokers/topics/big", strings.Repeat("x", 2<<20)))), "MARSHALLINGERROR")
	if line := log.next(t, "a log line"); !strings.Contains(line, "/brokers/topics/big") {
		t.Errorf("log %q", line)
	}
	wantCodes(t, c.Do(call(get("no/slash"))), "NONODE")
	atomic := call(get("/brokers"))
	atomic.Atomic = true
	wantCodes(t, c.Do(atomic), "BADARGUMENTS")
	if r := c.Do(call()); len(r.Ops) != 0 || r.At == 0 {
		t.Errorf("an empty call: %+v", r)
	}
}
