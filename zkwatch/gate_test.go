package zkwatch

import (
	"errors"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

func TestPermitsAreExactAndUsedOnce(t *testing.T) {
	g := Admin()
	marker := model.Op{Kind: model.OpCreate, Path: "/admin/delete_topics/t"}
	if err := g.Permit(marker); err != nil {
		t.Fatal(err)
	}
	near := []model.Op{create(marker.Path, ""), create(marker.Path, "x"), remove(marker.Path, 0), {Kind: model.OpCreate, Path: marker.Path + "x"}, {Kind: model.OpCreate, Path: marker.Path, Ephemeral: true}}
	near = append(near, model.Op{Kind: model.OpCreate, Path: marker.Path, Sequential: true})
	for _, op := range near {
		if g.allowAndConsume([]model.Op{op}) == nil {
			t.Errorf("%s passed", op.String())
		}
	}
	if g.allowAndConsume([]model.Op{marker, marker}) == nil {
		t.Error("two for one passed")
	}
	if err := g.Allow(marker); err != nil {
		t.Errorf("asking used it up: %v", err)
	}
	if err := g.allowAndConsume([]model.Op{marker}); err != nil {
		t.Error(err)
	}
	if g.allowAndConsume([]model.Op{marker}) == nil {
		t.Error("it passed twice")
	}
	for _, bad := range []error{Controller().Permit(marker), ReadOnly().Permit(marker), g.Permit(), g.Permit(get("/x"))} {
		if bad == nil {
			t.Error("a permit was taken that cannot be")
		}
	}
	if err := errors.Join(g.Permit(set("/x", "a", 3)), g.Permit(remove("/x", 3))); err != nil {
		t.Fatal(err)
	}
	for _, op := range []model.Op{set("/x", "a", -1), set("/x", "b", 3), {Kind: model.OpSet, Path: "/x", Version: 3}, remove("/x", -1)} {
		if g.allowAndConsume([]model.Op{op}) == nil {
			t.Errorf("%s passed", op.String())
		}
	}
}

// Writes with the ZooKeeper client directly, as a bug might, without the check in Do. The
// write must not be sent, and reads must still work.
func TestClosedGateHoldsBelowTheClient(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics/t=a")
	c := l.connect(Options{})
	client := c.session().client
	l.asked()
	within(t, "the client's writes", func() {
		if _, err := client.Set("/brokers/topics/t", nil, -1); err == nil {
			t.Error("set was done")
		}
		if err := client.Delete("/brokers/topics/t", -1); err == nil {
			t.Error("delete was done")
		}
		if _, err := client.Multi(&zk.DeleteRequest{Path: "/brokers/topics/t", Version: -1}); err == nil {
			t.Error("multi was done")
		}
	})
	wantCodes(t, c.Do(call(get("/brokers/topics/t"))), "OK")
	for _, line := range l.asked() {
		if !strings.HasPrefix(line, "getData") {
			t.Errorf("the server was asked: %s", line)
		}
	}
	// The same, but now only the gate can stop it, because the request is announced.
	f := newClientRequest(opDelete, "/brokers/topics/t", false, func(conn *zk.Conn, _ *clientRequest) error { return conn.Delete("/brokers/topics/t", -1) })
	within(t, "the announced write", func() {
		c.session().submit(f)
		<-f.done
	})
	if f.code != model.CodeReadOnlyMode {
		t.Errorf("code %s", f.code)
	}
	if data, _, _ := l.store.Get("/brokers/topics/t"); string(data) != "a" {
		t.Errorf("data %q", data)
	}
}

func TestReadOnlyRefusesCalls(t *testing.T) {
	l := newLab(t)
	l.seed("/brokers/topics/t=a", "/controller_epoch=1")
	c := l.connect(Options{})
	before := l.store.Zxid()
	fenced := call(set("/brokers/topics/t", "x", 0))
	fenced.Fenced = true
	atomic := call(set("/controller_epoch", "x", 0), create("/controller", "x"))
	atomic.Atomic = true
	wantCodes(t, c.Do(call(create("/x", ""), get("/brokers/topics/t"), remove("/brokers/topics/t", -1))), "READONLYMODE OK READONLYMODE")
	wantCodes(t, c.Do(fenced), "READONLYMODE")
	wantCodes(t, c.Do(atomic), "READONLYMODE READONLYMODE")
	if now := l.store.Zxid(); now != before {
		t.Errorf("zxid went from %d to %d", before, now)
	}
}

func TestAdminWritesAreSentAtMostOnce(t *testing.T) {
	l := newLab(t)
	l.seed("/admin/delete_topics")
	gate := Admin()
	c := l.connect(Options{Gate: gate})
	marker := model.Op{Kind: model.OpCreate, Path: "/admin/delete_topics/t"}
	wantCodes(t, c.Do(call(marker)), "READONLYMODE")
	if err := gate.Permit(marker); err != nil {
		t.Fatal(err)
	}
	wantCodes(t, c.Do(call(marker)), "OK")
	wantCodes(t, c.Do(call(marker)), "READONLYMODE")
	cutOnce(l, "create", true)
	marker.Path += "2"
	if err := gate.Permit(marker); err != nil {
		t.Fatal(err)
	}
	wantCodes(t, c.Do(call(marker)), "CONNECTIONLOSS")
	if _, _, code := l.store.Get(marker.Path); code != 0 {
		t.Errorf("the write was cut off after it was done, but: %s", code)
	}
}

func TestGateNamesWhatItRefuses(t *testing.T) {
	for want, ops := range map[string][]model.Op{"/second": {remove("/first", 0), remove("/second", 0)}, "an empty transaction": nil} {
		if err := Admin().Allow(ops...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
